package akkord.actors.group.core.streams;

import akkord.actors.group.core.consumer.SubscribedTopic;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.streams.Subtopology;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which tasks read which partitions. */
public final class TaskTopics {

    private final Map<String, List<String>> topics = new HashMap<>();
    private final Map<String, String> readers = new HashMap<>();
    private final Map<String, Integer> partitions = new HashMap<>();

    /** @param known the existing topics */
    TaskTopics(@Nullable Topology topology, List<SubscribedTopic> known) {
        known.forEach(topic -> partitions.put(topic.name(), topic.partitions()));
        if (topology != null) topology.subtopologies().forEach(this::add);
    }

    private void add(Subtopology subtopology) {
        topics.put(subtopology.id(), subtopology.reads());
        subtopology.reads().forEach(topic -> readers.put(topic, subtopology.id()));
    }

    List<TopicPartition> readBy(Collection<TaskId> tasks) {
        List<TopicPartition> read = new ArrayList<>();
        for (TaskId task : tasks)
            for (String topic : topics.getOrDefault(task.subtopology(), List.of()))
                if (task.partition() < partitions.getOrDefault(topic, 0))
                    read.add(new TopicPartition(topic, task.partition()));
        return read;
    }

    /** The task that reads the partition; null if there is none. */
    @Nullable
    TaskId readerOf(TopicPartition partition) {
        String subtopology = readers.get(partition.topic());
        return subtopology == null ? null : new TaskId(subtopology, partition.partition());
    }

    /** The partition count of each existing topic. */
    Map<String, Integer> partitions() {
        return Collections.unmodifiableMap(partitions);
    }

    /** Every topic that the application reads. */
    public Set<String> all() {
        return readers.keySet();
    }
}
