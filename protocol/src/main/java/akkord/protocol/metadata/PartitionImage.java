package akkord.protocol.metadata;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The controller's state of one partition. There are many, so each is stored and sent as an array without field names:
 * new fields go to the end, and are missing in data from an older Akkord.
 *
 * @param leader the leader's node id, or {@link #NO_LEADER}
 * @param leaderEpoch grows with every change of leader
 * @param partitionEpoch grows with every change of any field
 * @param replicas node ids, the preferred leader first
 * @param inSyncReplicas node ids; may be empty while there is no leader
 * @param eligibleLeaderReplicas replicas that left the in-sync set while it was below {@code min.insync.replicas}.
 *     Nothing was committed after that, so they have all committed records and may lead (KIP-966)
 * @param lastKnownLeaders kept while no replica is known to have all committed records: the last leader or, if that
 *     came back empty, the other replicas, the most complete first. Otherwise empty
 * @param addingReplicas the replicas that a reassignment adds
 * @param removingReplicas the replicas that are removed once the added ones are in sync
 * @param pinned whether an operator has chosen the replicas; the balancer then moves them only off drained and gone
 *     nodes. An older Akkord stored here whether a reassignment was running, which was always an operator's
 * @param balancing whether the running reassignment is the balancer's
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record PartitionImage(
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Integer> inSyncReplicas,
        List<Integer> eligibleLeaderReplicas,
        List<Integer> lastKnownLeaders,
        List<Integer> addingReplicas,
        List<Integer> removingReplicas,
        boolean pinned,
        boolean balancing) {

    public static final int NO_LEADER = -1;

    public PartitionImage {
        replicas = List.copyOf(replicas);
        inSyncReplicas = List.copyOf(inSyncReplicas);
        eligibleLeaderReplicas = orEmpty(eligibleLeaderReplicas);
        lastKnownLeaders = orEmpty(lastKnownLeaders);
        addingReplicas = orEmpty(addingReplicas);
        removingReplicas = orEmpty(removingReplicas);
    }

    /** A partition that is neither pinned nor being moved by the balancer. */
    public PartitionImage(
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> inSyncReplicas,
            List<Integer> eligibleLeaderReplicas,
            List<Integer> lastKnownLeaders,
            List<Integer> addingReplicas,
            List<Integer> removingReplicas) {
        this(
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                inSyncReplicas,
                eligibleLeaderReplicas,
                lastKnownLeaders,
                addingReplicas,
                removingReplicas,
                false,
                false);
    }

    /** A partition without a reassignment, and with enough in-sync replicas. */
    public PartitionImage(
            int leader, int leaderEpoch, int partitionEpoch, List<Integer> replicas, List<Integer> inSyncReplicas) {
        this(leader, leaderEpoch, partitionEpoch, replicas, inSyncReplicas, List.of(), List.of(), List.of(), List.of());
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    public PartitionImage withPinned(boolean newPinned) {
        return new PartitionImage(
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                inSyncReplicas,
                eligibleLeaderReplicas,
                lastKnownLeaders,
                addingReplicas,
                removingReplicas,
                newPinned,
                balancing);
    }

    /** Without those that a reassignment adds. */
    public int replicationFactor() {
        return replicas.size() - addingReplicas.size();
    }

    /** The replicas once the reassignment under way, if any, has ended. */
    public List<Integer> targetReplicas() {
        if (removingReplicas.isEmpty()) return replicas;
        return replicas.stream()
                .filter(node -> !removingReplicas.contains(node))
                .toList();
    }

    /** Added replicas that have not caught up yet. */
    public List<Integer> copyingReplicas() {
        if (addingReplicas.isEmpty()) return addingReplicas;
        return addingReplicas.stream()
                .filter(node -> !inSyncReplicas.contains(node))
                .toList();
    }

    /**
     * {@code min.insync.replicas}, capped at the number of replicas. Replicas that the balancer is adding do not count,
     * so producers never wait for them.
     */
    public int leastInSync(int minInsyncReplicas) {
        return Math.min(minInsyncReplicas, balancing ? replicationFactor() : replicas.size());
    }

    /** Whether that node is known to have all committed records, or is a last known leader. */
    public boolean reliesOn(int node) {
        return inSyncReplicas.contains(node)
                || eligibleLeaderReplicas.contains(node)
                || lastKnownLeaders.contains(node);
    }

    @JsonIgnore
    public boolean isBeingReassigned() {
        return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
    }

    /**
     * Whether that node is the only one known to have all committed records or, if there is none, the only last known
     * leader.
     */
    boolean isOnlyOn(int node) {
        int known = inSyncReplicas.size() + eligibleLeaderReplicas.size();
        if (known == 0) return lastKnownLeaders.equals(List.of(node));
        return known == 1 && (inSyncReplicas.contains(node) || eligibleLeaderReplicas.contains(node));
    }

    private static List<Integer> orEmpty(@Nullable List<Integer> nodes) {
        return nodes == null ? List.of() : List.copyOf(nodes);
    }
}
