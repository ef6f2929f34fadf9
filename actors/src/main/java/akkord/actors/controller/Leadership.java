package akkord.actors.controller;

import akkord.actors.controller.PartitionChange.ElectionContext;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Computes the partition changes, across all topics, caused by nodes that join or leave and by elections. */
public final class Leadership {

    private final ControllerState state;
    private final DurabilityDefaults defaults;
    private final ReplicaRules replicaRules;
    private final Set<Integer> live;
    private final Set<Integer> leaving;

    /** @param news node statuses that override those in {@code state} */
    private Leadership(
            ControllerState state, ControllerRules rules, ReplicaRules replicaRules, Map<Integer, NodeStatus> news) {
        this.state = state;
        this.defaults = new DurabilityDefaults(state.nodes(), state.nodeConfig(), rules.settings());
        this.replicaRules = replicaRules;
        Map<Integer, NodeStatus> statuses = new HashMap<>();
        for (NodeImage node : state.nodes().values()) statuses.put(node.id(), node.status());
        statuses.putAll(news);
        this.live = with(statuses, NodeStatus.UP);
        this.leaving = with(statuses, NodeStatus.LEAVING);
    }

    static Leadership now(ControllerState state, ControllerRules rules, ReplicaRules replicaRules) {
        return new Leadership(state, rules, replicaRules, Map.of());
    }

    /** Treats {@code node} as having {@code status}, whatever {@code state} says. */
    static Leadership with(
            ControllerState state, ControllerRules rules, ReplicaRules replicaRules, int node, NodeStatus status) {
        return new Leadership(state, rules, replicaRules, Map.of(node, status));
    }

    private static Set<Integer> with(Map<Integer, NodeStatus> statuses, NodeStatus status) {
        return statuses.entrySet().stream()
                .filter(entry -> entry.getValue() == status)
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** The image of a new partition. Every live replica is in sync, since there are no records yet. */
    static PartitionImage first(List<Integer> replicas, Set<Integer> live) {
        List<Integer> inSync = replicas.stream().filter(live::contains).toList();
        int leader = inSync.isEmpty() ? PartitionImage.NO_LEADER : inSync.get(0);
        return new PartitionImage(leader, 0, 0, replicas, inSync.isEmpty() ? replicas : inSync);
    }

    List<PartitionChanges> afterLoss(int node) {
        return everywhere(change -> change.lost(node).result());
    }

    /** A node has returned without restarting. */
    List<PartitionChanges> afterReturn() {
        return everywhere(PartitionChange::result);
    }

    /**
     * {@code node} has restarted.
     *
     * @param remains how many of its stored records it still has
     */
    List<PartitionChanges> afterRestart(int node, KeptRecords remains) {
        return everywhere(change -> restarted(change, node, remains).result());
    }

    private static PartitionChange restarted(PartitionChange change, int node, KeptRecords remains) {
        return switch (remains) {
            case ALL -> change.restarted(node);
            case MOST -> change.restartedWithLosses(node);
            case NOTHING -> change.restartedWithNothing(node);
        };
    }

    PartitionChange change(TopicImage topic, PartitionImage partition) {
        return new PartitionChange(partition, contextOf(topic));
    }

    ElectionContext contextOf(TopicImage topic) {
        Map<String, String> config = topic.config();
        return new ElectionContext(
                live,
                leaving,
                (replicas, factor) -> defaults.minInSync(config, replicas, factor),
                defaults.uncleanElection(config),
                replicaRules);
    }

    private List<PartitionChanges> everywhere(Function<PartitionChange, PartitionImage> decide) {
        List<PartitionChanges> all = new ArrayList<>();
        for (TopicImage topic : state.topics().values()) {
            ElectionContext context = contextOf(topic);
            Map<Integer, PartitionImage> changed = new HashMap<>();
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage before = topic.partitions().get(number);
                PartitionImage after = decide.apply(new PartitionChange(before, context));
                if (!after.equals(before)) changed.put(number, after);
            }
            if (!changed.isEmpty()) all.add(new PartitionChanges(topic.name(), changed));
        }
        return all;
    }
}
