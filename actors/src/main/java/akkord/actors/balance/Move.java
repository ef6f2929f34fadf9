package akkord.actors.balance;

import akkord.protocol.controller.ControllerCommand.PartitionMove;
import java.util.List;
import java.util.stream.Stream;

/**
 * One step of a plan.
 *
 * @param from replicas, the preferred leader first
 * @param optional whether it only evens out the load
 */
record Move(PlannedPartition partition, List<Integer> from, List<Integer> to, boolean optional, String reason) {
    /** Nodes that have to copy the partition. */
    List<Integer> added() {
        return to.stream()
                .filter(node -> !from.contains(node)
                        && !partition.image.removingReplicas().contains(node))
                .toList();
    }

    /** The nodes that the move keeps busy: the leader, and the copying nodes or the new leader. */
    List<Integer> participants() {
        List<Integer> added = added();
        if (added.isEmpty() && !optional) return List.of();
        List<Integer> others = added.isEmpty() ? to.subList(0, 1) : added;
        return Stream.concat(Stream.of(partition.image.leader()), others.stream())
                .distinct()
                .toList();
    }

    PartitionMove command() {
        return new PartitionMove(partition.id.topic(), partition.id.number(), partition.image.partitionEpoch(), to);
    }
}
