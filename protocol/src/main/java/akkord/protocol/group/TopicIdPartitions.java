package akkord.protocol.group;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Some partitions of a topic: the form in which assignments are sent and stored. {@link #of} is canonical, so its
 * results can be compared.
 */
public record TopicIdPartitions(TopicId topic, List<Integer> partitions) {

    public TopicIdPartitions {
        partitions = List.copyOf(partitions);
    }

    /** Groups the partitions by topic, sorted. */
    public static List<TopicIdPartitions> of(Collection<TopicIdPartition> all) {
        Map<TopicId, List<Integer>> byTopic = new LinkedHashMap<>();
        for (TopicIdPartition each : new TreeSet<>(all))
            byTopic.computeIfAbsent(each.topic(), topic -> new ArrayList<>()).add(each.partition());
        return byTopic.entrySet().stream()
                .map(topic -> new TopicIdPartitions(topic.getKey(), topic.getValue()))
                .toList();
    }

    /** Flattens the topics into a new, mutable set of partitions. */
    public static SortedSet<TopicIdPartition> each(Collection<TopicIdPartitions> topics) {
        SortedSet<TopicIdPartition> all = new TreeSet<>();
        for (TopicIdPartitions topic : topics)
            for (int partition : topic.partitions()) all.add(new TopicIdPartition(topic.topic(), partition));
        return all;
    }
}
