package akkord.protocol.services.sql.live;

import akkord.protocol.config.SchemaValidation;
import akkord.protocol.config.SqlTableSettings;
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
import io.grpc.Status;
import java.util.Optional;

/** The topics that a named live query writes: its results, its skipped records and its totals. Its methods block. */
record LiveTopics(LiveContext context) {
    /** A result may repeat its record's value, as {@code SELECT *} does, and JSON escapes that. */
    private static final int GROWTH = 4;

    private static final int BATCH_BYTES_MAX = 16 << 20;
    /** Small segments are compacted soon, and each start of a table reads its topics. */
    private static final String SEGMENT_BYTES = "16777216";

    LiveTarget target(String name, LiveDefinition definition) {
        LiveTarget.Builder target = LiveTarget.newBuilder()
                .setName(name)
                .setKeyColumn(definition.getKeyColumn())
                .setStateTopic(definition.getStateTopic());
        TargetTopic.Builder results = describe(definition.getOutputTopic());
        if (definition.getUsesSchema() && results.getValues() == Encoding.PLAIN) results.setValues(Encoding.SCHEMA);
        if (!definition.getErrorsTopic().isEmpty()) target.setErrors(describe(definition.getErrorsTopic()));
        return target.setResults(results).build();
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

    /** Creates those that are missing. Results keep their records' times, so their topic gets the source's retention and partitions. */
    void create(CallerServices caller, LiveDefinition definition) throws InterruptedException {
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
        create(caller, results);
        create(caller, errors);
        create(
                caller,
                CreateTopicRequest.newBuilder()
                        .setName(definition.getStateTopic())
                        .setPartitions(1)
                        .putConfig("cleanup.policy", "compact")
                        .putConfig("segment.bytes", SEGMENT_BYTES)
                        .putConfig("max.message.bytes", Integer.toString(BATCH_BYTES_MAX)));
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

    private void create(CallerServices caller, CreateTopicRequest.Builder topic) throws InterruptedException {
        if (topic.getName().isEmpty()
                || context.metadata().image().topic(topic.getName()).isPresent()) return;
        try {
            LiveStore.await(caller.service(Topics.class)
                    .create(topic.setGrowReplicas(true).build()));
        } catch (CallFailure refused) {
            if (refused.code() != Status.Code.ALREADY_EXISTS) throw refused;
        }
    }

    /** With the node's rights: the topic's name is the query's own. */
    void deleteTotals(LiveDefinition definition) throws InterruptedException {
        if (context.metadata().image().topic(definition.getStateTopic()).isPresent())
            LiveStore.await(context.own()
                    .service(Topics.class)
                    .delete(DeleteTopicRequest.newBuilder()
                            .setName(definition.getStateTopic())
                            .build()));
    }
}
