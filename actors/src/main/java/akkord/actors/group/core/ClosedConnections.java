package akkord.actors.group.core;

import akkord.actors.group.core.consumer.ConsumerMember;
import akkord.actors.group.core.consumer.Liveness;
import akkord.actors.group.core.streams.StreamsCoordination;
import akkord.protocol.group.GroupPhase;
import java.util.Collection;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the sessions of members whose client has closed its connection, as the operating system does for a killed
 * process. A live client may reconnect, so the member gets two heartbeat intervals to send a request on any connection.
 * That period starts at the notification, so late or duplicate notifications, or those about an older connection, are
 * harmless: a live member sends a heartbeat in time.
 *
 * <p>The heartbeat interval is known only for members that this coordinator has served itself. When the coordinator
 * moves, clients close their connections to the old node and have a full session timeout to find the new one.
 */
final class ClosedConnections {

    private static final int HEARTBEATS = 2;

    private final GroupState state;
    private final ClosedConnectionLimits limits;
    private final Rebalance rebalance;

    ClosedConnections(GroupState state, ClosedConnectionLimits limits, Rebalance rebalance) {
        this.state = state;
        this.limits = limits;
        this.rebalance = rebalance;
    }

    /** @param consumers null if the group has not used the consumer protocol */
    void closed(
            Collection<String> memberIds,
            @Nullable ConsumerProtocol consumers,
            @Nullable ShareProtocol sharers,
            @Nullable StreamsCoordination streams,
            long now) {
        if (!limits.count()) return;
        for (String id : memberIds) {
            closed(id, now);
            if (consumers != null) closed(id, consumers.liveness, now);
            if (sharers != null && state.shares().find(id) != null)
                sharers.liveness.connectionClosed(id, now, grace(sharers.liveness.heartbeatMillis(id)));
            if (streams != null && streams.mayShortenSession(id))
                streams.liveness()
                        .connectionClosed(id, now, grace(streams.liveness().heartbeatMillis(id)));
        }
    }

    private void closed(String id, long now) {
        Member member = state.roster().find(id);
        if (member != null && mayShortenSession(member)) member.connectionClosed(now, grace(member.heartbeatMillis()));
    }

    private void closed(String id, Liveness liveness, long now) {
        ConsumerMember consumer = state.consumers().find(id);
        if (consumer != null && mayShortenSession(consumer, liveness))
            liveness.connectionClosed(id, now, grace(liveness.heartbeatMillis(id)));
    }

    private long grace(OptionalLong heartbeatMillis) {
        return heartbeatMillis.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(limits.graceMillisMin(), HEARTBEATS * heartbeatMillis.getAsLong());
    }

    /**
     * The session is not shortened for a static member, which may restart without a rebalance, nor during a join or
     * sync, when clients may send no heartbeats.
     */
    private boolean mayShortenSession(Member member) {
        return !member.isStatic()
                && state.phase() == GroupPhase.STABLE
                && !member.isJoining()
                && !member.isSyncing()
                && !rebalance.awaitsSync(member);
    }

    /** A consumer-protocol member keeps sending heartbeats while it revokes partitions; a classic member may not. */
    private static boolean mayShortenSession(ConsumerMember member, Liveness liveness) {
        return member.instanceId() == null && (member.classic() == null || !liveness.mustGiveUp(member.id()));
    }
}
