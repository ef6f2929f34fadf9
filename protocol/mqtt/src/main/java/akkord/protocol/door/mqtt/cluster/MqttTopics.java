package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Creates the topics that MQTT needs. */
public final class MqttTopics {

    public static final String STATE = TopicName.MQTT_STATE;
    public static final String RETAINED = TopicName.MQTT_RETAINED;

    /**
     * Small segments let compaction keep the topics short, which a starting node reads whole. The lag ensures that a running node sees
     * every record.
     */
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy", "compact",
            "segment.bytes", Integer.toString(32 << 20),
            "max.message.bytes", Integer.toString(16 << 20),
            "min.compaction.lag.ms", Integer.toString(10 * 60_000),
            "message.timestamp.type", "CreateTime");

    private final Client node;
    private final MetadataCache metadata;
    private final MqttSettings settings;
    private final DurableSettings queues;

    MqttTopics(Client node, MetadataCache metadata, MqttSettings settings, DurableSettings queues) {
        this.node = node;
        this.metadata = metadata;
        this.settings = settings;
        this.queues = queues;
    }

    public boolean exists(String topic) {
        return metadata.image().topics().containsKey(topic);
    }

    boolean allExist() {
        return exists(STATE) && exists(RETAINED) && exists(settings.defaultTopic());
    }

    /** Fails if the topic of the state or of the retained messages exists and is not compacted, or the default topic is in other use. */
    CompletionStage<Void> createAll() {
        requireCompacted();
        return requireUnusedDefaultTopic()
                .thenCompose(unused -> CompletableFuture.allOf(
                        create(STATE, 1, COMPACTED),
                        create(RETAINED, 1, COMPACTED),
                        create(settings.defaultTopic(), 0, Map.of())))
                .thenRun(this::requireCompacted);
    }

    /** Devices would write into another application's topic, and subscribers would get its records. */
    private CompletionStage<Void> requireUnusedDefaultTopic() {
        String name = settings.defaultTopic();
        TopicImage topic = metadata.image().topics().get(name);
        if (topic == null || settings.isDefaultTopicChosen() || wasUsed())
            return CompletableFuture.completedFuture(null);
        List<TopicPartition> partitions = IntStream.range(0, topic.partitions().size())
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        return node.topics().allBounds(partitions).thenAccept(all -> {
            if (!wasUsed() && all.values().stream().anyMatch(bounds -> bounds.end() > 0))
                throw Status.FAILED_PRECONDITION
                        .withDescription("topic " + name
                                + " already has records of another application: set akkord.mqtt.default-topic to another name, or to "
                                + name + " to share it with MQTT's clients")
                        .asRuntimeException();
        });
    }

    private boolean wasUsed() {
        return exists(STATE) || exists(RETAINED);
    }

    /** Either a restore is still filling such a topic, or a client has created it, and retention would delete the state. */
    private void requireCompacted() {
        for (String name : List.of(STATE, RETAINED)) {
            TopicImage topic = metadata.image().topics().get(name);
            if (topic != null && !"compact".equals(topic.config().get("cleanup.policy")))
                throw Status.FAILED_PRECONDITION
                        .withDescription("topic " + name
                                + " lacks cleanup.policy=compact: wait until its restore has ended, or delete it")
                        .asRuntimeException();
        }
    }

    /** Creates a topic for messages unless it exists. */
    public CompletionStage<Void> create(String topic) {
        return create(topic, 0, Map.of());
    }

    /** Creates a durable queue with MQTT's replication factor. */
    CompletionStage<Void> create(QueueConfig queue) {
        return create(QueueName.topic(queue.name()), 1, queues.topicConfig(queue));
    }

    /** @param partitions 0 for the node's default */
    private CompletableFuture<Void> create(String topic, int partitions, Map<String, String> config) {
        if (exists(topic)) return CompletableFuture.completedFuture(null);
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(topic)
                .setPartitions(partitions)
                .setReplicationFactor(settings.replicationFactor())
                .setGrowReplicas(true)
                .putAllConfig(config)
                .build();
        return CompletableFuture.completedFuture(request)
                .thenCompose(node.service(Topics.class)::create)
                .handle((created, failure) -> {
                    if (failure != null && CallFailure.of(failure).code() != Status.Code.ALREADY_EXISTS)
                        throw CallFailure.of(failure);
                    return topic;
                })
                .thenCompose(
                        known -> metadata.await(image -> image.topics().containsKey(topic), settings.stateTimeout()))
                .thenAccept(image -> {});
    }
}
