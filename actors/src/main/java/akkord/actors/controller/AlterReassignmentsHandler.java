package akkord.actors.controller;

import static akkord.actors.controller.ReplicaRules.without;

import akkord.actors.controller.ControllerEvent.PartitionsChanged;
import akkord.actors.controller.PartitionChange.ElectionContext;
import akkord.protocol.controller.ControllerCommand.AlterReassignments;
import akkord.protocol.controller.ControllerCommand.PartitionResult;
import akkord.protocol.controller.ControllerCommand.PartitionResults;
import akkord.protocol.controller.ControllerCommand.Reassignment;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reassigns partitions to other nodes. New replicas are added at once, and old ones are removed when the new ones are
 * in sync ({@link PartitionChange}). Until then a reassignment can be cancelled. Both actions pin the partition, so
 * that the balancer does not undo them.
 */
final class AlterReassignmentsHandler implements CommandHandler<AlterReassignments, PartitionResults> {

    private final ControllerRules rules;
    private final ReplicaRules replicaRules;

    AlterReassignmentsHandler(ControllerRules rules, ReplicaRules replicaRules) {
        this.rules = rules;
        this.replicaRules = replicaRules;
    }

    @Override
    public Decision<PartitionResults> decide(ControllerState state, AlterReassignments command) {
        ChangedPartitions changed = new ChangedPartitions(state);
        Leadership leadership = Leadership.now(state, rules, replicaRules);
        List<PartitionResult> results = new ArrayList<>();
        for (Reassignment reassignment : command.partitions())
            results.add(new PartitionResult(reassignment.partition(), alter(changed, leadership, reassignment)));
        PartitionsChanged event =
                changed.isEmpty() ? null : new PartitionsChanged(changed.changes(), "a reassignment was asked for");
        return new Decision<>(event, new PartitionResults(results));
    }

    private static @Nullable Refusal alter(
            ChangedPartitions changed, Leadership leadership, Reassignment reassignment) {
        TopicImage topic = changed.state().topics().get(reassignment.partition().topic());
        PartitionImage before = changed.partition(reassignment.partition());
        if (topic == null || before == null)
            return new Refusal(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no partition " + reassignment.partition());
        List<Integer> target = reassignment.replicas();
        Refusal why = target == null ? unfitToCancel(before) : unfit(target, changed.state());
        if (why != null) return why;
        List<Integer> original = without(before.replicas(), before.addingReplicas());
        PartitionImage after = leadership
                .change(topic, before)
                .reassign(target == null ? original : target)
                .result();
        ElectionContext context = leadership.contextOf(topic);
        if (dropsCopies(before, after, context))
            return invalid("too few of the replicas that would stay are in sync or eligible to lead, of "
                    + withAllRecords(before)
                    + ": acknowledged records would have fewer copies than min.insync.replicas; try again later");
        if (dropsLastKnown(before, after) && !context.uncleanElection())
            return invalid("nobody but node " + before.lastKnownLeaders().get(0)
                    + " is known to lack no more than a few records, and it would be no replica any more: start it, or"
                    + " elect a leader uncleanly first");
        changed.put(topic, reassignment.partition().partition(), after);
        return null;
    }

    private static @Nullable Refusal unfitToCancel(PartitionImage partition) {
        if (!partition.isBeingReassigned())
            return new Refusal(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, "the partition is not being reassigned");
        return null;
    }

    /**
     * Whether the change would leave too few complete copies. Cancelling a move drops its new replicas, including
     * eligible ones. The new leader counts only if it was complete before, since the last known leader is elected
     * whatever it lacks. With unclean elections any leader counts.
     */
    private static boolean dropsCopies(PartitionImage before, PartitionImage after, ElectionContext context) {
        List<Integer> copies = withAllRecords(before);
        List<Integer> staying = context.uncleanElection()
                ? withAllRecords(after)
                : copies.stream().filter(after.replicas()::contains).toList();
        return staying.size() < copies.size()
                && staying.size()
                        < Math.min(
                                context.minInSync(after.replicas(), after.addingReplicas()),
                                after.replicas().size());
    }

    private static List<Integer> withAllRecords(PartitionImage partition) {
        return Stream.concat(partition.inSyncReplicas().stream(), partition.eligibleLeaderReplicas().stream())
                .toList();
    }

    /**
     * Whether the change drops the last known leader, so that only an unclean election could give the partition a
     * leader.
     */
    private static boolean dropsLastKnown(PartitionImage before, PartitionImage after) {
        boolean known = before.lastKnownLeaders().stream().anyMatch(before.replicas()::contains);
        return known && after.lastKnownLeaders().isEmpty() && !after.hasLeader();
    }

    private static @Nullable Refusal unfit(List<Integer> target, ControllerState state) {
        if (target.isEmpty()) return invalid("a partition needs at least one replica");
        if (!Outcomes.repeated(target).isEmpty()) return invalid("the same node is named more than once: " + target);
        for (int node : target)
            if (!state.nodes().containsKey(node))
                return invalid("node " + node + " is not in the cluster; the nodes are "
                        + state.nodes().keySet().stream().sorted().toList());
        return null;
    }

    private static Refusal invalid(String sentence) {
        return new Refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, sentence);
    }
}
