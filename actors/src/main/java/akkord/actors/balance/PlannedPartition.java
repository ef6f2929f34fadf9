package akkord.actors.balance;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.ReplicaGoals;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A partition in a plan: as it is, and where its replicas will be after the moves planned so far. */
final class PlannedPartition {
    final PartitionId id;
    final TopicPartition name;
    final PartitionImage image;
    final PartitionLoad load;

    /** See {@link ReplicaGoals#of}. */
    final int replicasWanted;

    /** The topic's replica count per node; shared by all partitions of the topic. */
    private final Map<Integer, Integer> topicReplicas;

    private List<Integer> replicas = List.of();

    private PlannedPartition(TopicImage topic, int number, Survey survey, Map<Integer, Integer> topicReplicas) {
        this.id = new PartitionId(topic.id(), number);
        this.name = new TopicPartition(topic.name(), number);
        this.image = topic.partitions().get(number);
        this.load = survey.loads().of(id);
        this.replicasWanted = ReplicaGoals.of(
                topic, survey.image().topics(), survey.settings().safeReplicas());
        this.topicReplicas = topicReplicas;
    }

    /**
     * All partitions, by topic and number. Running moves count as finished; otherwise more would start for the same
     * reason and be undone later.
     */
    static List<PlannedPartition> all(Survey survey) {
        List<PlannedPartition> all = new ArrayList<>();
        for (TopicImage topic : new TreeMap<>(survey.image().topics()).values()) {
            Map<Integer, Integer> topicReplicas = new HashMap<>();
            for (int number = 0; number < topic.partitions().size(); number++) {
                PlannedPartition partition = new PlannedPartition(topic, number, survey, topicReplicas);
                partition.place(partition.image.targetReplicas());
                all.add(partition);
            }
        }
        return all;
    }

    List<Integer> replicas() {
        return replicas;
    }

    void place(List<Integer> target) {
        for (int node : replicas) topicReplicas.merge(node, -1, Integer::sum);
        for (int node : target) topicReplicas.merge(node, 1, Integer::sum);
        replicas = target;
    }

    int replicasOfTopicOn(int node) {
        return topicReplicas.getOrDefault(node, 0);
    }

    boolean isMovedByOperator() {
        return image.isBeingReassigned() && !image.balancing();
    }

    /**
     * Whether the partition may be moved just to balance the load: it is not pinned or moving, and has a leader and all
     * replicas in sync.
     */
    boolean isMovable() {
        return !image.pinned()
                && !image.isBeingReassigned()
                && image.hasLeader()
                && image.inSyncReplicas().size() == image.replicas().size();
    }

    /** Replaces {@code from} by {@code to}, or swaps them if both are replicas. */
    static List<Integer> exchange(List<Integer> replicas, int from, int to) {
        return replicas.stream()
                .map(node -> node == from ? to : node == to ? from : node)
                .toList();
    }
}
