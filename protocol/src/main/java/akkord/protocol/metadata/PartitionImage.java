package akkord.protocol.metadata;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the controller has decided for one partition. Stored and sent as a list of its fields without their
 * names, since there are many: new fields go to the end, and what an older Akkord has stored lacks them.
 *
 * @param leader the leader's node id, or {@link #NO_LEADER}
 * @param leaderEpoch grows with every change of leader
 * @param partitionEpoch grows with every change of anything here
 * @param replicas node ids, the preferred leader first
 * @param inSyncReplicas node ids; may be empty while there is no leader
 * @param eligibleLeaderReplicas node ids of those that left the in-sync replicas when these were fewer than
 *     {@code min.insync.replicas}: since nothing was committed after that, they lack nothing and may lead (KIP-966)
 * @param lastKnownLeaders who lacks the least, kept while nobody is known to have every committed record: the last leader,
 *     or the others, who lacks least first, where that came back with nothing; or empty
 * @param addingReplicas node ids among the replicas that a reassignment adds
 * @param removingReplicas node ids among the replicas that go when the added ones are in sync
 * @param pinned whether an operator has chosen the replicas: the balancer takes them off drained and gone nodes only. An older
 *     Akkord stored in this place whether a reassignment was under way, which was always an operator's
 * @param balancing whether the reassignment under way is the balancer's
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

    /** One that is neither pinned nor moved by the balancer. */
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

    /** One without a reassignment, whose in-sync replicas are enough. */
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

    /** {@code min.insync.replicas}, but no more than there are. Producers never wait for a copy that the balancer has begun. */
    public int leastInSync(int minInsyncReplicas) {
        return Math.min(minInsyncReplicas, balancing ? replicationFactor() : replicas.size());
    }

    /** Whether that node is known to have every committed record, or to lack the least. */
    public boolean reliesOn(int node) {
        return inSyncReplicas.contains(node)
                || eligibleLeaderReplicas.contains(node)
                || lastKnownLeaders.contains(node);
    }

    @JsonIgnore
    public boolean isBeingReassigned() {
        return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
    }

    /** Whether that node, and nobody else, is known to have every committed record, or to lack the least. */
    boolean isOnlyOn(int node) {
        int known = inSyncReplicas.size() + eligibleLeaderReplicas.size();
        if (known == 0) return lastKnownLeaders.equals(List.of(node));
        return known == 1 && (inSyncReplicas.contains(node) || eligibleLeaderReplicas.contains(node));
    }

    private static List<Integer> orEmpty(@Nullable List<Integer> nodes) {
        return nodes == null ? List.of() : List.copyOf(nodes);
    }
}
