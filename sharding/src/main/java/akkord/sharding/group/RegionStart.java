package akkord.sharding.group;

import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;

/**
 * When a starting node begins to host coordinators. Kafka's clients must connect to the coordinator's node, so a node that is
 * still opening its logs should get no shard. The oldest node cannot wait for that, because it allocates the shards of all nodes.
 */
public final class RegionStart {
    private RegionStart() {}

    /** Checks every {@code interval}, and runs {@code start} once: when the node's ports are open or it is the oldest. */
    public static void schedule(ActorSystem<?> system, Duration interval, BooleanSupplier portsOpen, Runnable start) {
        system.scheduler()
                .scheduleOnce(
                        interval,
                        () -> {
                            if (portsOpen.getAsBoolean() || isOldest(Cluster.get(system))) start.run();
                            else if (!Cluster.get(system).isTerminated()) schedule(system, interval, portsOpen, start);
                        },
                        system.executionContext());
    }

    private static boolean isOldest(Cluster cluster) {
        Member self = cluster.selfMember();
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .noneMatch(member -> member.hasRole(GroupSharding.ROLE) && member.isOlderThan(self));
    }
}
