package akkord.actors.balance;

import akkord.protocol.metadata.PartitionImage;

/** The promise of a move of the balancer. */
public final class Copies {
    private Copies() {}

    /** Whether a decision gives up an old replica, or a new one that is whole, without as many in sync as the partition is to have. */
    public static boolean areFewer(PartitionImage before, PartitionImage after) {
        boolean givesUp = before.replicas().stream()
                .filter(node -> !after.replicas().contains(node))
                .anyMatch(node -> !before.addingReplicas().contains(node)
                        || before.inSyncReplicas().contains(node)
                        || before.eligibleLeaderReplicas().contains(node));
        return after.replicationFactor() < before.replicationFactor()
                || givesUp && after.inSyncReplicas().size() < before.replicationFactor();
    }
}
