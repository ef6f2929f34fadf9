package akkord.sharding.group;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberDowned;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.ReachabilityEvent;
import akka.cluster.ClusterEvent.UnreachableMember;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import java.time.Duration;

/**
 * Reports lost nodes, so that requests to their sharded entities (such as group coordinators) need not wait for a
 * timeout. Also triggers the periodic sweep of passivated entities.
 */
public final class GroupWatch {

    /** Akka may notice a lost node this much later than this actor does; messages sent to it meanwhile are lost. */
    private static final Duration LAG = Duration.ofSeconds(2);

    /** The actor's messages. All are internal. */
    public sealed interface Command {}

    private record ClusterChanged(ClusterDomainEvent event) implements Command {}

    private enum Tick implements Command {
        SWEEP,
        LAG_ELAPSED
    }

    private GroupWatch() {}

    /**
     * @param sweep runs every {@code sweepInterval}
     * @param nodeLost runs when pending requests should be retried; must be thread-safe
     */
    public static Behavior<Command> create(Runnable sweep, Duration sweepInterval, Runnable nodeLost) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.SWEEP, sweepInterval);
            ActorRef<ClusterDomainEvent> events = context.messageAdapter(ClusterDomainEvent.class, ClusterChanged::new);
            Cluster cluster = Cluster.get(context.getSystem());
            cluster.subscriptions().tell(Subscribe.create(events.narrow(), MemberEvent.class));
            cluster.subscriptions().tell(Subscribe.create(events.narrow(), ReachabilityEvent.class));
            return Behaviors.receive(Command.class)
                    .onMessage(ClusterChanged.class, changed -> {
                        if (isNodeLoss(changed.event())) nodeLost.run();
                        if (changed.event() instanceof MemberRemoved) timers.startSingleTimer(Tick.LAG_ELAPSED, LAG);
                        return Behaviors.same();
                    })
                    .onMessageEquals(Tick.LAG_ELAPSED, () -> {
                        nodeLost.run();
                        return Behaviors.same();
                    })
                    .onMessageEquals(Tick.SWEEP, () -> {
                        sweep.run();
                        return Behaviors.same();
                    })
                    .build();
        }));
    }

    private static boolean isNodeLoss(ClusterDomainEvent event) {
        return event instanceof MemberDowned || event instanceof MemberRemoved || event instanceof UnreachableMember;
    }
}
