package akkord.actors.controller;

import akkord.protocol.memory.core.HeapSize;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Estimates the heap that topics take on each node: their metadata, the open replicas, and the keepers of queues. */
public final class MetadataSize {

    /** Text is held in the node's image, and in the journal's snapshot and events. */
    public static final int COPIES = 3;

    private static final int TOPIC_BYTES = 1_000;
    private static final int PARTITION_BYTES = 250;
    private static final int REPLICA_BYTES = 7_400;
    private static final int KEEPER_BYTES = 12_000;

    private long onEveryNode;
    private final Map<Integer, Long> onNode = new HashMap<>();

    public static MetadataSize of(Collection<TopicImage> topics) {
        MetadataSize size = new MetadataSize();
        topics.forEach(size::addTopic);
        return size;
    }

    public long bytesOn(int node) {
        return onEveryNode + onNode.getOrDefault(node, 0L);
    }

    MetadataSize addTopic(TopicImage topic) {
        onEveryNode += TOPIC_BYTES + COPIES * (topic.name().length() + HeapSize.of(topic.routingChanges()));
        return changeSettings(Map.of(), topic.config()).addPartitions(topic, topic.partitions());
    }

    /** A queue's keeper is counted with each replica, so that there is room for it after a failover. */
    MetadataSize addPartitions(TopicImage topic, List<PartitionImage> partitions) {
        // the name is part of the paths of a replica's files
        long replicaBytes = REPLICA_BYTES
                + 8L * topic.name().length()
                + (topic.config().containsKey(QueueConfig.KEY) ? KEEPER_BYTES : 0);
        onEveryNode += (long) PARTITION_BYTES * partitions.size();
        for (PartitionImage partition : partitions)
            for (Integer node : partition.replicas()) onNode.merge(node, replicaBytes, Long::sum);
        return this;
    }

    MetadataSize changeSettings(Map<String, String> before, Map<String, String> after) {
        onEveryNode += COPIES * (HeapSize.of(after) - HeapSize.of(before));
        return this;
    }

    void add(MetadataSize more) {
        onEveryNode += more.onEveryNode;
        more.onNode.forEach((node, bytes) -> onNode.merge(node, bytes, Long::sum));
    }
}
