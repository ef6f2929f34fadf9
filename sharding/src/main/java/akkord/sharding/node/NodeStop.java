package akkord.sharding.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The order in which a node stops. Each component adds its task once it has started, so that a failed start stops only
 * the started components.
 */
final class NodeStop {

    /** The steps, in their order, as phases of Akka's CoordinatedShutdown. */
    enum Step {
        /** Other nodes take over the leadership of this node's partitions and of the journal. */
        HAND_OVER(CoordinatedShutdown.PhaseBeforeServiceUnbind()),
        /** The health check reports not serving, and the ports accept no new connections. */
        CLOSE_DOORS(CoordinatedShutdown.PhaseServiceUnbind()),
        /** Requests in flight are answered. */
        DRAIN_DOORS(CoordinatedShutdown.PhaseServiceRequestsDone()),
        /** Partitions flush, write their checkpoints, close; the log writes the mark of a clean stop. */
        CLOSE_PARTITIONS(CoordinatedShutdown.PhaseServiceStop()),
        /** The controller here stops; another node may begin to lead the journal. */
        STOP_CONTROLLER(CoordinatedShutdown.PhaseBeforeClusterShutdown()),
        /** The other nodes know that this node is leaving, and can still reach it. */
        GIVE_UP_VOTE(CoordinatedShutdown.PhaseClusterExiting()),
        /** After the node has left the cluster. */
        STOP_JOURNAL(CoordinatedShutdown.PhaseBeforeActorSystemTerminate());

        private final String phase;

        Step(String phase) {
            this.phase = phase;
        }

        /** The name of Akka's phase. */
        String phase() {
            return phase;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(NodeStop.class);

    private NodeStop() {}

    /** Adds a task to a step. A failure is logged and does not hold up the shutdown. */
    static void at(ActorSystem<?> system, Step step, String name, Supplier<CompletionStage<?>> task) {
        CoordinatedShutdown.get(system).addTask(step.phase, name, () -> {
            LOG.debug("stopping: {}", name);
            return attempt(task).handle((ignored, failure) -> {
                if (failure != null) LOG.warn("stopping: {} failed: {}", name, failure.toString());
                return Done.getInstance();
            });
        });
    }

    private static CompletionStage<?> attempt(Supplier<CompletionStage<?>> task) {
        try {
            return task.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs all steps, once, and waits for them. */
    static void run(ActorSystem<?> system) {
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        try {
            // after the total timeout of all phases something hangs, so stop waiting
            shutdown.runAll(CoordinatedShutdown.jvmExitReason())
                    .toCompletableFuture()
                    .get(shutdown.totalTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the node did not stop in order: {}", e.toString());
        }
    }
}
