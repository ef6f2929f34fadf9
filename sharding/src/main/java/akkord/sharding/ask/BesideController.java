package akkord.sharding.ask;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.MetadataCache;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs an actor once in the cluster, on the controller's node, from its first command on. Every node has a host of the same name for it. If
 * two nodes take themselves for the controller's, the journal fences the stale actor. Thread-safe.
 *
 * @param <C> the actor's commands
 */
public final class BesideController<C> {

    /** The actor to run. The host calls these methods one at a time. */
    public interface Hosted<C> {

        Behavior<C> behavior();

        /** Answers a command that has reached a node without the controller. */
        void refuse(C command);

        /** Handles a message that is meant for this node, and not for the actor. */
        default void onNodeMessage(Object message) {}

        default void onStopped() {}
    }

    /** @param addresses the cluster address of a node, by its id */
    public record Node(int id, MetadataCache metadata, IntFunction<Optional<Address>> addresses) {}

    /** How soon a node that has lost the controller frees the actor's memory. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private record Check() {}

    private final ActorSystem<?> system;
    private final Node node;
    private final String name;
    private final Hosted<C> hosted;
    private final ActorRef<Object> host;

    /** Only the host uses it. */
    private @Nullable ActorRef<C> running;

    /** @param name of the host, under {@code /system}; nodes of other versions rely on it */
    public BesideController(ActorSystem<?> system, Node node, String name, Class<C> commands, Hosted<C> hosted) {
        this.system = system;
        this.node = node;
        this.name = name;
        this.hosted = hosted;
        Behavior<Object> behavior = Behaviors.withTimers(timers -> Behaviors.receive(
                (actor, message) -> {
                    if (commands.isInstance(message)) onCommand(actor, timers, commands.cast(message));
                    else if (message instanceof Check) onCheck(actor);
                    else hosted.onNodeMessage(message);
                    return Behaviors.same();
                },
                (actor, signal) -> {
                    if (signal instanceof Terminated) onTerminated(timers);
                    return Behaviors.same();
                }));
        host = system.systemActorOf(behavior, name, Props.empty());
    }

    /** Asks the host on one node. Fails if that node is unknown or does not answer in time. */
    public <R> CompletableFuture<R> ask(int nodeId, Duration atMost, Function<ActorRef<R>, Object> request) {
        if (nodeId == node.id()) return Asks.<Object, R>ask(system, host, atMost, request::apply);
        Optional<Address> address = nodeId < 0 ? Optional.empty() : node.addresses.apply(nodeId);
        if (address.isEmpty())
            return CompletableFuture.failedFuture(
                    new RefusedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the cluster has no controller"));
        return Asks.plain(WellKnown.ask(system, address.get(), name, atMost, request));
    }

    /** Returns the id of the controller's node, or a negative number if there is none. */
    public int controller() {
        return node.metadata.image().controllerNode();
    }

    private void onCommand(ActorContext<Object> actor, TimerScheduler<Object> timers, C command) {
        if (controller() != node.id()) {
            hosted.refuse(command);
            return;
        }
        if (running == null) {
            running = actor.spawn(hosted.behavior(), name);
            actor.watch(running);
            timers.startTimerWithFixedDelay(new Check(), CHECK_INTERVAL);
        }
        running.tell(command);
    }

    private void onCheck(ActorContext<Object> actor) {
        if (running != null && controller() != node.id()) actor.stop(running);
    }

    private void onTerminated(TimerScheduler<Object> timers) {
        running = null;
        timers.cancelAll();
        hosted.onStopped();
    }
}
