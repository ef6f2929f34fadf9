package akkord.actors.controller;

import akkord.protocol.controller.ControllerCommand.InSyncMember;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules that keep elections from losing committed records, one per method. Tests override one at a time to show
 * that it is needed.
 */
class ReplicaRules {

    static final ReplicaRules KAFKA = new ReplicaRules();

    /** Whether a proposal of in-sync replicas is based on the latest decision. */
    boolean isUpToDate(PartitionImage partition, int partitionEpoch) {
        return partitionEpoch == partition.partitionEpoch();
    }

    /** A joining replica must be up, and be the same process whose fetches the leader has seen (KIP-903). */
    boolean mayJoin(@Nullable NodeImage node, InSyncMember member) {
        return node != null && node.status() == NodeStatus.UP && node.epoch() == member.epoch();
    }

    /** Removes a node that may have lost records from {@code replicas}. */
    List<Integer> afterLossyRestart(List<Integer> replicas, int node) {
        return without(replicas, List.of(node));
    }

    /**
     * A restarted leader never continues in its old epoch. It may have lost its last records while followers have them,
     * and would write different ones at the same offsets.
     */
    boolean mayLeadOn(int restarted) {
        return false;
    }

    /**
     * Removing a replica starts a new leader epoch. Its log is deleted, so its earlier fetches must not count if it is
     * added again.
     */
    boolean mayKeepEpoch(List<Integer> replicasBefore, List<Integer> replicas) {
        return replicas.containsAll(replicasBefore);
    }

    /**
     * A move of the balancer must not reduce redundancy: the old replica stays until all remaining replicas are in
     * sync.
     */
    boolean mayEndMove(List<Integer> target, List<Integer> inSync) {
        return inSync.containsAll(target);
    }

    /**
     * Discarding a damaged log starts a new leader epoch, so that the replica's earlier fetches cannot bring it back in
     * sync.
     */
    boolean mayKeepEpochOfDamaged() {
        return false;
    }

    /**
     * The number of in-sync replicas with which the leader may commit. It may not know the topic's current setting yet,
     * so the smaller value counts.
     */
    int enoughInSync(int topicAsksFor, int leaderCommitsBy) {
        return Math.min(topicAsksFor, leaderCommitsBy);
    }

    /**
     * The replicas that may lead besides the in-sync ones (KIP-966). While too few are in sync nothing is committed, so
     * replicas that left in that time have every committed record.
     *
     * @param minInSync the number of in-sync replicas with which the leader may commit
     */
    List<Integer> eligible(PartitionImage before, Collection<Integer> candidates, List<Integer> inSync, int minInSync) {
        if (inSync.size() >= minInSync) return List.of();
        List<Integer> eligible = new ArrayList<>(candidates);
        before.inSyncReplicas().stream()
                .filter(node -> !eligible.contains(node))
                .forEach(eligible::add);
        return without(eligible, inSync);
    }

    static List<Integer> without(List<Integer> nodes, Collection<Integer> others) {
        return nodes.stream().filter(node -> !others.contains(node)).toList();
    }
}
