package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttPresence;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules for sessions without a connection: marks those of dead nodes as offline, publishes wills, and deletes expired sessions and
 * obsolete records. The holder of the shard does this. A live node looks after its own connections. The reaper never writes a checkpoint, so
 * acting on an outdated table cannot set a session back.
 *
 * @param isOpenHere whether a connection of this node has the token
 * @param claimTimeoutMillis how long the claim of a dead node stays; its node may only seem dead, and still take over the session
 */
public record Reaper(int shard, Nodes nodes, LongPredicate isOpenHere, long claimTimeoutMillis) {

    /**
     * The shell fences the writers, publishes the will if there is one, and then writes the changes. It reviews the client id again only when its table
     * has them, or the task has failed.
     *
     * @param generation of the will's connection
     */
    public record Task(List<MqttNode> writers, @Nullable Message will, long generation, List<StateChange> changes) {}

    /** Null if this node has nothing to do for the client id now. */
    public @Nullable Task review(Owners owners, long nowMillis) {
        Owner current = owners.current();
        boolean isMine = current != null && isResponsibleFor(current.presence());
        List<StateChange> changes = new ArrayList<>(0);
        boolean isClaimed = false;
        for (Owner owner : owners.all()) {
            if (current != null && owner.token() == current.token()) continue;
            boolean isObsolete = !owner.hasPresence() || (current != null && owner.generation() < current.generation());
            if (isObsolete
                    ? isMine || (current == null && nodes.looksAfter(shard))
                    : isAbandonedClaim(owner, nowMillis)) changes.addAll(owners.deletions(owner));
            else if (!isObsolete && nodes.isAlive(owner.presence().getNode())) isClaimed = true;
        }
        Message will = current != null && isMine ? review(owners, current, isClaimed, nowMillis, changes) : null;
        // A deleted session can no longer tell its successor which nodes to fence.
        List<MqttNode> writers = current != null && (will != null || current.hasExpired(nowMillis))
                ? current.presence().getWritersList()
                : List.of();
        return changes.isEmpty() ? null : new Task(writers, will, current == null ? -1 : current.generation(), changes);
    }

    /** The will is announced before it is published, so that a new connection can wait for it and publish its own messages after it. */
    private @Nullable Message review(
            Owners owners, Owner current, boolean isClaimed, long nowMillis, List<StateChange> changes) {
        MqttPresence presence = current.presence();
        if (current.isOnline() && isOpenHere.test(current.token())) return null;
        StateKey key = StateKey.presence(owners.clientId(), current.token());
        boolean isSender = presence.getWillSender().equals(nodes.self());
        if (current.isOnline()) changes.add(key.set(current.offline(nowMillis).build()));
        else if (isClaimed) {
            if (isSender)
                changes.add(key.set(presence.toBuilder().clearWillSender().build()));
        } else if (current.isWillDue(nowMillis)) {
            MqttPresence.Builder next = presence.toBuilder();
            if (!isSender && presence.hasWillSender()) Owner.addWriter(next, presence.getWillSender());
            changes.add(key.set(
                    (isSender ? next.clearWill().clearWillSender() : next.setWillSender(nodes.self())).build()));
            if (isSender) return current.will(nowMillis);
        } else if (current.hasExpired(nowMillis)) changes.addAll(owners.deletions(current));
        return null;
    }

    /** Whether a node that does not hold the shard may have a task because of this presence. */
    public static boolean concerns(MqttNode node, MqttPresence presence) {
        return node.equals(
                presence.getPhase() == MqttPresence.Phase.PHASE_OFFLINE
                        ? presence.getWillSender()
                        : presence.getNode());
    }

    private boolean isResponsibleFor(MqttPresence presence) {
        if (presence.hasWillSender() && nodes.isAlive(presence.getWillSender()))
            return presence.getWillSender().equals(nodes.self());
        boolean isKnownToItsNode = presence.getPhase() == MqttPresence.Phase.PHASE_ONLINE;
        return isKnownToItsNode && nodes.isAlive(presence.getNode())
                ? presence.getNode().equals(nodes.self())
                : nodes.looksAfter(shard);
    }

    private boolean isAbandonedClaim(Owner owner, long nowMillis) {
        MqttPresence claim = owner.presence();
        if (claim.getNode().equals(nodes.self())) return !isOpenHere.test(owner.token());
        return !nodes.isAlive(claim.getNode())
                && nodes.looksAfter(shard)
                && nowMillis - claim.getSinceMs() >= claimTimeoutMillis;
    }
}
