package akkord.actors.controller;

import akkord.actors.controller.ControllerEvent.PartitionsChanged;
import akkord.protocol.balance.BalanceSettings;
import akkord.protocol.controller.ControllerCommand.MovePartitions;
import akkord.protocol.controller.ControllerCommand.PartitionMove;
import akkord.protocol.controller.ControllerCommand.PartitionsMoved;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.ReplicaGoals;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Validates and applies the balancer's moves. The balancer may be outdated or run twice, so these checks protect
 * replicas and operators' reassignments whatever it requests.
 */
final class MovePartitionsHandler implements CommandHandler<MovePartitions, PartitionsMoved> {
    private final ControllerRules rules;
    private final ReplicaRules replicaRules;

    MovePartitionsHandler(ControllerRules rules, ReplicaRules replicaRules) {
        this.rules = rules;
        this.replicaRules = replicaRules;
    }

    @Override
    public Decision<PartitionsMoved> decide(ControllerState state, MovePartitions command) {
        BalanceSettings settings = BalanceSettings.of(rules.settings(), state.nodeConfig());
        Set<Integer> receivers = new HashSet<>(state.liveNodes());
        receivers.removeAll(settings.drained());
        ChangedPartitions changed = new ChangedPartitions(state);
        Leadership leadership = Leadership.now(state, rules, replicaRules);
        List<Boolean> made = new ArrayList<>();
        for (PartitionMove move : command.moves())
            made.add(!settings.paused() && make(move, state, receivers, settings, leadership, changed));
        if (changed.isEmpty()) return Decision.nothing(new PartitionsMoved(made, state.version()));
        return new Decision<>(
                new PartitionsChanged(changed.changes(), "for balance"),
                new PartitionsMoved(made, state.version() + 1));
    }

    private static boolean make(
            PartitionMove move,
            ControllerState state,
            Set<Integer> receivers,
            BalanceSettings settings,
            Leadership leadership,
            ChangedPartitions changed) {
        TopicImage topic = changed.topic(move.topic()).orElse(null);
        if (topic == null) return false;
        PartitionImage before = changed.partition(topic, move.partition());
        if (before == null || before.partitionEpoch() != move.partitionEpoch()) return false;
        if (before.isBeingReassigned() && !before.balancing()) return false;
        if (!keepsCopies(before, move.target(), ReplicaGoals.of(topic, state.topics(), settings.safeReplicas())))
            return false;
        if (!receivers.containsAll(ReplicaRules.without(move.target(), before.replicas()))) return false;
        changed.put(
                topic,
                move.partition(),
                leadership.change(topic, before).balance(move.target()).result());
        return true;
    }

    /**
     * Whether the move keeps the replication factor, or raises it towards the topic's goal, and keeps every needed copy. An added replica that is not in the new
     * target is dropped at once.
     */
    private static boolean keepsCopies(PartitionImage before, List<Integer> target, int replicasWanted) {
        return target.size() >= before.replicationFactor()
                && target.size() <= Math.max(before.replicationFactor(), replicasWanted)
                && Outcomes.repeated(target).isEmpty()
                && ReplicaRules.without(before.addingReplicas(), target).stream()
                        .noneMatch(before::reliesOn);
    }
}
