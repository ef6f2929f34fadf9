package akkord.protocol.door.mqtt.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.LiveSettings;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.time.Stages;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the topics that MQTT needs. */
public final class MqttTopics {

    public static final String STATE = TopicName.MQTT_STATE;
    public static final String RETAINED = TopicName.MQTT_RETAINED;

    /** How much larger than its packet a record may be, by its headers. */
    static final int RECORD_OVERHEAD_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(MqttTopics.class);
    private static final String MESSAGE_BYTES_MAX = "max.message.bytes";

    /** The common partition, and one for each shard. */
    private static final int INTERNAL_PARTITIONS = 1 + Shards.COUNT;

    /** A session with all its subscriptions must fit. */
    private static final int STATE_BYTES_MAX = 16 << 20;

    /**
     * Small segments let compaction keep the topics short, which a starting node reads whole. The lag ensures that a running node sees
     * every record.
     */
    private static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            Integer.toString(32 << 20),
            "min.compaction.lag.ms",
            Integer.toString(10 * 60_000),
            "message.timestamp.type",
            "CreateTime");

    private final Client node;
    private final MetadataCache metadata;
    private final MqttSettings settings;
    private final DurableSettings queues;
    private final TopicConfigs configs;
    private final LiveSettings live;
    private final Executor executor;

    MqttTopics(
            Client node,
            MetadataCache metadata,
            MqttSettings settings,
            DurableSettings queues,
            LiveSettings live,
            Executor executor) {
        this.executor = executor;
        this.live = live;
        configs = new TopicConfigs(live);
        this.node = node;
        this.metadata = metadata;
        this.settings = settings;
        this.queues = queues;
    }

    public boolean exists(String topic) {
        return metadata.image().topics().containsKey(topic);
    }

    boolean allExist() {
        return isComplete(STATE) && isComplete(RETAINED) && exists(settings.defaultTopic());
    }

    /** Whether an internal topic has a partition for each shard, and is not being restored. */
    boolean isComplete(String name) {
        return metadata.image()
                .topic(name)
                .filter(topic ->
                        InternalTopics.includes(topic) && topic.partitions().size() >= INTERNAL_PARTITIONS)
                .isPresent();
    }

    /** Repeats a creation during a change of controller, which then need not refuse the first clients. */
    CompletionStage<Void> retrying(Supplier<CompletionStage<Void>> create) {
        return Stages.retry(
                () -> completedFuture(create).thenCompose(Supplier::get),
                (created, failure) -> failure != null && CallFailure.of(failure).is(ErrorCode.NOT_CONTROLLER),
                settings.retryAfter(),
                settings.stateTimeout(),
                executor);
    }

    /** Creates the state topic with only its common partition. A node that serves MQTT adds the shards. */
    CompletionStage<Void> createState() {
        return retrying(
                () -> create(STATE, 1, withSize(COMPACTED, STATE_BYTES_MAX)).thenRun(this::requireCompacted));
    }

    CompletableFuture<Void> createDefault() {
        return create(settings.defaultTopic(), defaultPartitions(), withSize(Map.of(), settings.recordBytesMax()))
                .thenCompose(created -> raiseSize(settings.defaultTopic(), null, settings.recordBytesMax()));
    }

    /** Fails if the topic of the state or of the retained messages exists and is not compacted. */
    CompletionStage<Void> createAll() {
        requireCompacted();
        int recordBytes = settings.recordBytesMax();
        int retainedBytes = Math.max(STATE_BYTES_MAX, recordBytes);
        return CompletableFuture.allOf(
                        create(STATE, INTERNAL_PARTITIONS, withSize(COMPACTED, STATE_BYTES_MAX)),
                        create(RETAINED, INTERNAL_PARTITIONS, withSize(COMPACTED, retainedBytes)),
                        createDefault())
                .thenRun(this::requireCompacted)
                .thenCompose(created -> CompletableFuture.allOf(
                        addShards(STATE),
                        addShards(RETAINED),
                        raiseSize(RETAINED, Integer.toString(STATE_BYTES_MAX), retainedBytes)));
    }

    /**
     * Lets an existing topic take the largest message, unless an operator has given it a limit. If that fails, CONNACK offers less.
     *
     * @param unchosen the topic's setting if no operator has changed it
     */
    private CompletableFuture<Void> raiseSize(String name, @Nullable String unchosen, int bytes) {
        TopicImage topic = metadata.image().topics().get(name);
        if (topic == null
                || topic.config().containsKey(QueueConfig.KEY)
                || !Objects.equals(topic.config().get(MESSAGE_BYTES_MAX), unchosen)
                || configs.of(topic).maxMessageBytes() >= bytes) return CompletableFuture.completedFuture(null);
        AlterTopicConfigRequest request = AlterTopicConfigRequest.newBuilder()
                .setName(name)
                .putAllSet(withSize(Map.of(), bytes))
                .build();
        return CompletableFuture.completedFuture(request)
                .thenCompose(node.service(Topics.class)::alterConfig)
                .handle((altered, failure) -> {
                    if (failure != null)
                        LOG.warn(
                                "cannot raise {} of topic {} to {}: {}",
                                MESSAGE_BYTES_MAX,
                                name,
                                bytes,
                                CallFailure.of(failure).getMessage());
                    return null;
                });
    }

    private int defaultPartitions() {
        int orderedMax = settings.orderedTopicsMax() == 0 ? Integer.MAX_VALUE : settings.orderedTopicsMax();
        return Math.max(Math.min(live.now().numPartitions(), orderedMax), settings.defaultTopicPartitions());
    }

    private CompletableFuture<?> addShards(String name) {
        if (isComplete(name)) return CompletableFuture.completedFuture(null);
        return CompletableFuture.completedFuture(AddPartitionsRequest.newBuilder()
                        .setName(name)
                        .setTotal(INTERNAL_PARTITIONS)
                        .build())
                .thenCompose(node.service(Topics.class)::addPartitions)
                .handle((added, failure) -> {
                    // Another node may have added them first.
                    if (failure != null && !CallFailure.of(failure).is(ErrorCode.INVALID_PARTITIONS))
                        throw CallFailure.of(failure);
                    return name;
                })
                .thenCompose(added -> metadata.await(image -> isComplete(name), settings.stateTimeout()));
    }

    private static Map<String, String> withSize(Map<String, String> config, int bytes) {
        Map<String, String> all = new HashMap<>(config);
        all.put(MESSAGE_BYTES_MAX, Integer.toString(bytes));
        return all;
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

    /** Creates a topic for messages unless it exists, and lets it take the largest message. */
    public CompletionStage<Void> create(String topic) {
        return create(topic, 0, withSize(Map.of(), settings.recordBytesMax()))
                .thenCompose(created -> raiseSize(topic, null, settings.recordBytesMax()));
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
