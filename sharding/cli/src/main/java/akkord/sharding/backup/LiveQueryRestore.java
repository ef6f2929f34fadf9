package akkord.sharding.backup;

import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.engine.LateSpan;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.RestoreLiveQueryRequest;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Restores named live queries, with the topic ids and offsets of their checkpoints translated. */
final class LiveQueryRestore implements StateKind.Import {

    private static final int DEFINITIONS = 0;
    private static final int STATUSES = 1;

    private interface Mapping {
        long apply(OffsetTranslation offsets, long formerOffset);
    }

    private final Map<String, String> formerNames = new HashMap<>();
    private final Map<String, ByteString> definitions = new TreeMap<>();
    private final Map<String, ByteString> statuses = new HashMap<>();

    private final RestoreJob job;

    LiveQueryRestore(RestoreJob job) {
        this.job = job;
    }

    /** Changes with the definitions. The checkpoints are left out, because their queries catch up by themselves. */
    static Object version(BackupContents contents) {
        return topic(contents).map(topic -> topic.getPartitions(DEFINITIONS).getEndOffset());
    }

    private static Optional<BackupTopic> topic(BackupContents contents) {
        return contents.getTopicsList().stream()
                .filter(topic -> topic.getInternal() && topic.getName().equals(TopicName.LIVE_QUERIES))
                .findFirst();
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        BackupTopic topic = topic(job.contents).orElse(null);
        if (topic == null) return;

        job.contents.getTopicsList().forEach(each -> formerNames.put(each.getId(), each.getName()));
        read(topic, DEFINITIONS, definitions);
        read(topic, STATUSES, statuses);
        for (String name : definitions.keySet())
            translated(name, (offsets, former) -> {
                offsets.want(former);
                return former;
            });
    }

    private void read(BackupTopic topic, int partition, Map<String, ByteString> latest)
            throws IOException, InterruptedException {
        RecordReplay.read(job.files, topic, topic.getPartitions(partition), (offset, record, codec) -> {
            if (record.hasValue()) latest.put(record.getKey().toStringUtf8(), record.getValue());
            else latest.remove(record.getKey().toStringUtf8());
        });
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        topic(job.contents)
                .map(BackupTopic::getLeftOut)
                .filter(reason -> !reason.isEmpty())
                .ifPresent(reason -> job.leftOut.add("the live queries: " + reason));
        for (String name : definitions.keySet()) {
            RestoreLiveQueryRequest query = translated(name, OffsetTranslation::of);
            try {
                Retries.of(() -> job.node.call(BackupsMethods.RESTORE_LIVE_QUERY, query));
            } catch (ServerRefusedException refused) {
                job.leftOut.add("the live query " + name + ": " + refused.getMessage());
            }
        }
    }

    private RestoreLiveQueryRequest translated(String name, Mapping mapping) throws IOException {
        LiveDefinition.Builder definition = LiveDefinition.parseFrom(definitions.get(name)).toBuilder();
        LiveStatus.Builder status = LiveStatus.parseFrom(statuses.getOrDefault(name, ByteString.EMPTY)).toBuilder();
        if (definition.hasStart()) translate(definition.getStartBuilder(), mapping);
        if (definition.hasRetry()) translate(definition.getRetryBuilder(), mapping);
        if (status.hasCheckpoint()) translate(status.getCheckpointBuilder(), mapping);
        return RestoreLiveQueryRequest.newBuilder()
                .setName(name)
                .setDefinition(definition.build().toByteString())
                .setStatus(status.build().toByteString())
                .build();
    }

    private void translate(LiveCheckpoint.Builder checkpoint, Mapping mapping) {
        checkpoint.getMoreSourcesBuilderList().forEach(source -> translate(source, mapping));
        checkpoint.getRetriedBuilderList().forEach(errors -> translate(errors, mapping));
        for (TopicColumns.Builder columns : checkpoint.getColumnsBuilderList()) {
            List<Long> read = offsets(columns.getTopicId(), columns.getReadBelowList(), mapping);
            columns.clearReadBelow().addAllReadBelow(read).setTopicId(newId(columns.getTopicId()));
        }
        String id = checkpoint.getTopicId();
        List<Long> read = offsets(id, checkpoint.getReadBelowList(), mapping);
        List<Long> replayed = offsets(id, checkpoint.getReplayFromList(), mapping);
        checkpoint
                .clearReadBelow()
                .addAllReadBelow(read)
                .clearLeaderEpochs()
                .clearReplayFrom()
                .addAllReplayFrom(replayed)
                .setTopicId(newId(id));
        for (LateSpan.Builder span : checkpoint.getLateSpansBuilderList())
            span.setFrom(offset(id, span.getPartition(), span.getFrom(), mapping))
                    .setBelow(offset(id, span.getPartition(), span.getBelow(), mapping));
    }

    private List<Long> offsets(String formerId, List<Long> byPartition, Mapping mapping) {
        return IntStream.range(0, byPartition.size())
                .mapToObj(partition -> offset(formerId, partition, byPartition.get(partition), mapping))
                .toList();
    }

    private long offset(String formerId, int partition, long former, Mapping mapping) {
        String topic = formerNames.get(formerId);
        return topic == null ? former : mapping.apply(job.translation(topic, partition), former);
    }

    /** A topic that the backup lacks keeps its id. */
    private String newId(String formerId) {
        TopicId id = job.newIds.get(formerNames.getOrDefault(formerId, ""));
        return id == null ? formerId : id.toString();
    }
}
