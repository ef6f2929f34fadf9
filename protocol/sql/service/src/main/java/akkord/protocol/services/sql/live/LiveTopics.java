package akkord.protocol.services.sql.live;

import akkord.protocol.config.SchemaValidation;
import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.config.TopicName;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.TargetTopic;
import akkord.protocol.grpc.engine.TargetTopic.Encoding;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Ascii;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The topics that a named live query writes: its results, its skipped records and its totals. Its methods block. */
record LiveTopics(LiveContext context) {
    /** A result may repeat its record's value, as {@code SELECT *} does, and JSON escapes that. */
    private static final int GROWTH = 4;

    private static final int BATCH_BYTES_MAX = 16 << 20;

    private static final int ID_CHARS = 8;

    /** Small segments are compacted soon, and each start of a table reads its topics. */
    private static final String SEGMENT_BYTES = "16777216";

    LiveTarget target(String name, LiveDefinition definition) {
        LiveTarget.Builder target = LiveTarget.newBuilder()
                .setName(name)
                .setId(definition.getId())
                .setRetry(definition.getRetry())
                .setKeyColumn(definition.getKeyColumn())
                .setStateTopic(definition.getStateTopic());
        TargetTopic.Builder results = describe(definition.getOutputTopic());
        if (definition.getUsesSchema() && results.getValues() == Encoding.PLAIN) results.setValues(Encoding.SCHEMA);
        String errors = errorsTopic(name, definition);
        if (!errors.isEmpty()) target.setErrors(describe(errors));
        // The query's own topic for errors is missing until its first record.
        if (target.getErrors().getBatchBytesMax() == Integer.MAX_VALUE)
            target.getErrorsBuilder().setBatchBytesMax(BATCH_BYTES_MAX);
        return target.setResults(results).build();
    }

    /** Returns the topic that takes the query's skipped records; empty if there is none. */
    String errorsTopic(String name, LiveDefinition definition) {
        return definition.getErrorsTopic().isEmpty() && context.keepsErrors()
                ? ownErrorsTopic(name, definition)
                : definition.getErrorsTopic();
    }

    /** The name has a part of the query's id, so that a later query of that name, perhaps of another user, does not inherit the records. */
    static String ownErrorsTopic(String name, LiveDefinition definition) {
        return TopicName.LIVE_ERRORS_PREFIX
                + (name + "_" + Ascii.truncate(definition.getId(), ID_CHARS, "")).replaceAll("[.-]", "_");
    }

    /** Creates the query's own topic for errors with the node's rights, since its owner may have none to create topics. Only a user deletes its records. */
    void createOwnErrorsTopic(String topic) throws InterruptedException {
        create(
                context.own(),
                CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(1)
                        .putConfig("cleanup.policy", "delete")
                        .putConfig("retention.ms", "-1")
                        .putConfig("retention.bytes", "-1")
                        .putConfig("max.message.bytes", Integer.toString(BATCH_BYTES_MAX)));
    }

    /** For a missing topic no limits apply, so that a write fails and is repeated. */
    private TargetTopic.Builder describe(String name) {
        TargetTopic.Builder described =
                TargetTopic.newBuilder().setName(name).setPartitions(1).setBatchBytesMax(Integer.MAX_VALUE);
        context.metadata().image().topic(name).ifPresent(topic -> {
            TopicSettings settings = context.configs().of(topic);
            described
                    .setPartitions(topic.partitions().size())
                    .setBatchBytesMax(settings.maxMessageBytes())
                    .setNeedsKeys(settings.cleanupPolicy().compacts())
                    .setBeforeMsMax(settings.timestampBeforeMaxMillis())
                    .setAfterMsMax(settings.timestampAfterMaxMillis());
            SchemaValidation validation = SchemaValidation.of(topic.config());
            if (validation != null)
                described.setKeys(encoding(validation.keys())).setValues(encoding(validation.values()));
        });
        return described;
    }

    private static Encoding encoding(SchemaValidation.Rule rule) {
        return switch (rule.level()) {
            case NONE -> Encoding.PLAIN;
            case JSON -> Encoding.CHECKED;
            case ID, CONTENT -> Encoding.SCHEMA;
        };
    }

    /**
     * Creates those that are missing. Results keep their records' times, so their topic gets the source's retention and partitions.
     *
     * @param created takes the name of each topic that this call has created
     */
    void create(CallerServices caller, LiveDefinition definition, Consumer<String> created)
            throws InterruptedException {
        LiveCheckpoint start = definition.getStart();
        CreateTopicRequest.Builder results = CreateTopicRequest.newBuilder().setName(definition.getOutputTopic());
        CreateTopicRequest.Builder errors = CreateTopicRequest.newBuilder()
                .setName(definition.getErrorsTopic())
                .setPartitions(1);
        context.metadata().image().topic(start.getTopic()).ifPresent(source -> {
            TopicSettings settings = context.configs().of(source);
            String bytes = Long.toString(Math.min(BATCH_BYTES_MAX, (long) GROWTH * settings.maxMessageBytes()));
            errors.putConfig("max.message.bytes", bytes);
            results.putConfig("max.message.bytes", bytes);
            if (!start.getHasWindows())
                results.setPartitions(source.partitions().size());
            if (!settings.cleanupPolicy().deletes()) results.putConfig("retention.ms", "-1");
            else if (source.config().containsKey("retention.ms"))
                results.putConfig("retention.ms", Long.toString(settings.retentionMillis()));
        });
        if (!start.getTableKey().isEmpty())
            results.clearPartitions()
                    .putConfig("cleanup.policy", "compact")
                    .putConfig("segment.bytes", SEGMENT_BYTES)
                    .putConfig(SqlTableSettings.KEY, start.getTableKey());
        CreateTopicRequest.Builder totals = CreateTopicRequest.newBuilder()
                .setName(definition.getStateTopic())
                .setPartitions(1)
                .putConfig("cleanup.policy", "compact")
                .putConfig("segment.bytes", SEGMENT_BYTES)
                .putConfig("max.message.bytes", Integer.toString(BATCH_BYTES_MAX));
        for (CreateTopicRequest.Builder topic : List.of(results, errors, totals))
            if (create(caller, topic)) created.accept(topic.getName());
        Optional<TopicImage> output = context.metadata().image().topic(definition.getOutputTopic());
        if (start.getTableKey().isEmpty()
                || output.isEmpty()
                || start.getTableKey().equals(output.get().config().get(SqlTableSettings.KEY))) return;
        if (!context.configs().of(output.get()).cleanupPolicy().compacts())
            throw new SqlFailure(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the result is a table, but the topic \"" + definition.getOutputTopic()
                                    + "\" is not compacted")
                    .withHint("Name a new topic after INTO.");
        LiveStore.await(caller.service(Topics.class)
                .alterConfig(AlterTopicConfigRequest.newBuilder()
                        .setName(definition.getOutputTopic())
                        .putSet(SqlTableSettings.KEY, start.getTableKey())
                        .build()));
    }

    /** Returns whether this call has created the topic. */
    private boolean create(CallerServices caller, CreateTopicRequest.Builder topic) throws InterruptedException {
        if (topic.getName().isEmpty()
                || context.metadata().image().topic(topic.getName()).isPresent()) return false;
        try {
            LiveStore.await(caller.service(Topics.class)
                    .create(topic.setGrowReplicas(true).build()));
            return true;
        } catch (CallFailure refused) {
            if (refused.code() != Status.Code.ALREADY_EXISTS) throw refused;
            return false;
        }
    }

    /** Deletes the query's totals and its own topic for errors. */
    void deleteOwn(String name, LiveDefinition definition) throws InterruptedException {
        delete(definition.getStateTopic());
        delete(ownErrorsTopic(name, definition));
    }

    /** Returns the topics that the definition names for writing. */
    static Stream<String> named(LiveDefinition definition) {
        return Stream.of(definition.getOutputTopic(), definition.getErrorsTopic(), definition.getStateTopic())
                .filter(topic -> !topic.isEmpty());
    }

    /** With the node's rights, so only for a topic that a query has created for itself. */
    void delete(String topic) throws InterruptedException {
        if (context.metadata().image().topic(topic).isPresent())
            LiveStore.await(context.own()
                    .service(Topics.class)
                    .delete(DeleteTopicRequest.newBuilder().setName(topic).build()));
    }
}
