package akkord.actors.balance;

import akkord.protocol.balance.BalanceMessage.Loads;
import akkord.protocol.balance.BalanceMessage.ReplicaLoad;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the progress of copies, and the replicas and leaderships recently taken from a node, which are not given back
 * yet.
 */
final class MoveHistory {
    private final BalanceLimits limits;
    private final Map<Replica, Long> lostReplicaMillis = new HashMap<>();
    private final Map<Replica, Long> lostLeadMillis = new HashMap<>();
    private final Map<Integer, Long> avoidedMillis = new HashMap<>();
    private final Map<PartitionId, String> reasons = new HashMap<>();
    private Map<Replica, Progress> copies = new HashMap<>();
    private long nowMillis;

    private record Replica(PartitionId partition, int node) {}

    private record Progress(long endOffset, long bytes, long sinceMillis) {}

    MoveHistory(BalanceLimits limits) {
        this.limits = limits;
    }

    /**
     * Finds the running copies. Time while the balancer is paused or the partition has no leader does not count as a
     * stall.
     */
    void update(MetadataImage image, boolean paused, long now) {
        nowMillis = now;
        Map<Replica, Progress> underWay = new HashMap<>();
        Set<PartitionId> moving = new HashSet<>();
        for (TopicImage topic : image.topics().values())
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (!partition.balancing()) continue;
                PartitionId id = new PartitionId(topic.id(), number);
                moving.add(id);
                for (int node : partition.copyingReplicas()) {
                    Replica copy = new Replica(id, node);
                    Progress known = copies.getOrDefault(copy, new Progress(0, 0, now));
                    underWay.put(
                            copy,
                            paused || !partition.hasLeader()
                                    ? new Progress(known.endOffset(), known.bytes(), now)
                                    : known);
                }
            }
        copies = underWay;
        reasons.keySet().retainAll(moving);
        for (Map<?, Long> times : List.of(lostReplicaMillis, lostLeadMillis, avoidedMillis))
            times.values().removeIf(since -> now - since >= limits.returnAfterMillis());
    }

    void add(Loads loads, long now) {
        for (ReplicaLoad replica : loads.replicas())
            copies.computeIfPresent(
                    new Replica(new PartitionId(replica.topic(), replica.partition()), loads.node()),
                    (copy, known) -> known.endOffset() == replica.endOffset()
                            ? known
                            : new Progress(replica.endOffset(), replica.bytes(), now));
    }

    void made(Move move) {
        PartitionId id = move.partition().id;
        reasons.put(id, move.reason());
        for (int node : move.from()) {
            if (move.to().contains(node)) continue;
            if (isStalled(id, node)) avoidedMillis.put(node, nowMillis);
            if (move.optional()) lostReplicaMillis.put(new Replica(id, node), nowMillis);
        }
        int leader = move.from().get(0);
        if (move.optional() && leader != move.to().get(0)) lostLeadMillis.put(new Replica(id, leader), nowMillis);
    }

    /**
     * Called when the nodes have changed or an operator requests balancing. Moving back is then no oscillation, and the
     * cause of stalled copies may be fixed.
     */
    void liftBans() {
        lostReplicaMillis.clear();
        lostLeadMillis.clear();
        avoidedMillis.clear();
    }

    boolean isCopying() {
        return !copies.isEmpty();
    }

    boolean isStalled(PartitionId partition, int node) {
        Progress progress = copies.get(new Replica(partition, node));
        return progress != null && nowMillis - progress.sinceMillis() > limits.stalledAfterMillis();
    }

    long copiedBytes(PartitionId partition, int node) {
        Progress progress = copies.get(new Replica(partition, node));
        return progress == null ? 0 : progress.bytes();
    }

    /** Whether a copy on the node has stalled recently. */
    boolean isAvoided(int node) {
        return avoidedMillis.containsKey(node);
    }

    boolean hasLostReplica(PartitionId partition, int node) {
        return lostReplicaMillis.containsKey(new Replica(partition, node));
    }

    boolean hasLostLead(PartitionId partition, int node) {
        return lostLeadMillis.containsKey(new Replica(partition, node));
    }

    /** The reason for a running move. */
    String reason(PartitionId partition) {
        return reasons.getOrDefault(partition, "begun earlier");
    }
}
