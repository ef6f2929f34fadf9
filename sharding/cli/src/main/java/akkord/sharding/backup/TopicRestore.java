package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.IcebergTopics;
import akkord.protocol.config.RestoreSteps;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.StoredExtent;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.protocol.queue.QueueConfig;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.backup.cluster.BatchUpload;
import akkord.sharding.backup.cluster.NodeClients;
import akkord.sharding.backup.cluster.Retries;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Creates the topics of a backup and fills them, also those that store queues and MQTT's state. */
final class TopicRestore implements StateKind.Import {

    /**
     * A topic's settings during the restore. They make it accept and keep every record unchanged, even under limits set
     * after the record was written.
     */
    private static final Map<String, String> WHILE_FILLED = Map.of(
            "cleanup.policy", "delete",
            "retention.ms", "-1",
            "retention.bytes", "-1",
            "akkord.topic.retention.bytes", "-1",
            "max.message.bytes", Integer.toString(Integer.MAX_VALUE),
            "max.decompressed.message.bytes", Integer.toString(Integer.MAX_VALUE),
            "message.timestamp.type", "CreateTime",
            "message.timestamp.before.max.ms", Long.toString(Long.MAX_VALUE),
            "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));

    private static final int PARTITIONS_AT_A_TIME = 4;

    /** The step after which all topics have their records. Only then do they get their own settings. */
    private static final String FILLED = "filled";

    private final RestoreJob job;
    private final AkkordClient node;
    private final BackupFiles folder;

    /** With only the topics to create. */
    private final BackupContents contents;

    private final Map<String, TopicId> newIds;
    private final List<String> created = new ArrayList<>();
    private final List<String> deletions = new ArrayList<>();

    /** The backup's topics that the cluster had before this attempt, by name. */
    private final Map<String, TopicDescription> present = new HashMap<>();

    private final Map<String, List<RestoredEnd>> written = new HashMap<>();
    private boolean isFilled;
    private boolean isResumed;

    TopicRestore(RestoreJob job) {
        this.job = job;
        this.node = job.node;
        this.folder = job.files;
        this.newIds = job.newIds;
        BackupContents.Builder toCreate = job.contents.toBuilder().clearTopics();
        for (BackupTopic topic : job.contents.getTopicsList())
            if (!topic.getInternal() && !job.isExisting(topic))
                toCreate.addTopics(
                        topic.getKeptElsewhere() || !topic.getLeftOut().isEmpty() ? withoutRecords(topic) : topic);
        this.contents = toCreate.build();
    }

    /** Lets each partition begin at its former end, and notes the loss. */
    private BackupTopic withoutRecords(BackupTopic topic) {
        if (topic.getPartitionsList().stream()
                .anyMatch(partition -> partition.getStartOffset() < partition.getEndOffset()))
            job.leftOut.add("the records of " + topic.getName() + ": "
                    + (topic.getKeptElsewhere() ? "none was copied yet" : topic.getLeftOut()));
        BackupTopic.Builder empty = topic.toBuilder();
        empty.getPartitionsBuilderList().forEach(partition -> partition.setStartOffset(partition.getEndOffset()));
        return empty.build();
    }

    List<String> created() {
        return created;
    }

    /** Finds out how far an interrupted attempt of this restore has come. */
    void findEarlierAttempt() throws IOException, InterruptedException {
        Set<String> names = Restore.topicsOf(node);
        for (BackupTopic topic : job.contents.getTopicsList())
            if (!topic.getInternal() && names.contains(topic.getName()))
                present.put(topic.getName(), Restore.describe(node, topic.getName()));
        isFilled = job.progress.has(RestoreProgress.stepOn(
                FILLED, present.values().stream().map(TopicDescription::getId).toList()));
        isResumed = isFilled
                || (job.progress.hasBegun() && present.values().stream().anyMatch(TopicRestore::isBeingFilled));
    }

    /** Whether an earlier attempt has created topics. */
    boolean isResumed() {
        return isResumed;
    }

    /** Whether an earlier attempt has written all records. */
    boolean isFilled() {
        return isFilled;
    }

    @Override
    public void check() throws IOException, InterruptedException {
        RestoredRetention retention = new RestoredRetention(node);
        List<String> unfinished = present.values().stream()
                .filter(TopicRestore::isBeingFilled)
                .map(TopicDescription::getName)
                .sorted()
                .toList();
        List<String> taken = contents.getTopicsList().stream()
                .map(BackupTopic::getName)
                .filter(name -> !isFilled && present.containsKey(name) && !unfinished.contains(name))
                .toList();
        if (!isResumed && !unfinished.isEmpty())
            throw new BackupException(
                    "A restore of " + Restore.named(unfinished)
                            + " has not finished, so records and settings may be missing: run its command again, or delete the topics that it has created.");
        if (!taken.isEmpty())
            throw new BackupException(
                    "The cluster has " + Restore.named(taken)
                            + " already: a restore replaces no topic. Delete what is to be replaced, or choose others with --topic.");
        for (BackupTopic topic : contents.getTopicsList())
            if (!present.containsKey(topic.getName()))
                node.call(
                        TopicsMethods.CREATE,
                        creation(topic).setValidateOnly(true).build());

        // The restored settings of all nodes then decide, as they did before.
        if ((isResumed || Restore.topicsOf(node).isEmpty())
                && contents.getConfigMap().keySet().stream().anyMatch(name -> name.startsWith("log.retention.")))
            return;
        for (BackupTopic topic : contents.getTopicsList())
            if (!BackedUpQueues.isQueue(topic))
                retention
                        .check(
                                topic.getName(),
                                RestoredRetention.known(topic.getConfigMap(), topic.getInheritedMap()),
                                extent(topic))
                        .ifPresent(deletions::add);
    }

    private StoredExtent extent(BackupTopic topic) throws IOException {
        StoredExtent.Builder extent = StoredExtent.newBuilder().setOldestMs(Long.MAX_VALUE);
        for (BackupPartition partition : topic.getPartitionsList()) {
            long bytes = BackupFiles.bytes(partition);
            long millis = RecordBatch.NO_TIMESTAMP;
            try (BatchFile file = folder.batches(topic, partition)) {
                while (millis < 0 && file.hasNext()) millis = RecordBatch.maxTimestamp(file.next(), 0);
            }
            if (millis >= 0) extent.setOldestMs(Math.min(extent.getOldestMs(), millis));
            extent.setBytes(Math.max(extent.getBytes(), bytes));
        }
        return extent.build();
    }

    /** After {@link #check}: the restored records that retention will delete. */
    List<String> deletions() {
        return deletions;
    }

    /** Whether the topic still has the temporary settings of a restore. */
    static boolean isBeingFilled(TopicDescription topic) {
        return topic.getConfigList().stream()
                .filter(entry -> entry.getSource().equals("topic"))
                .map(entry -> Map.entry(entry.getName(), entry.getValue()))
                .toList()
                .containsAll(WHILE_FILLED.entrySet());
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        new ExistingTopics(job).adopt();
        try (NodeClients nodes = new NodeClients(node, node::at)) {
            for (BackupTopic topic : contents.getTopicsList()) {
                newIds.put(topic.getName(), TopicId.parse(createOrContinue(topic, nodes)));
                created.add(topic.getName());
            }
        }
        fill(job.listener);
        job.progress.add(RestoreProgress.stepOn(
                FILLED, newIds.values().stream().map(TopicId::toString).toList()));
        for (BackupTopic topic : contents.getTopicsList())
            if (!BackedUpQueues.isQueue(topic) && !MqttStateRestore.isState(topic)) configure(topic);
    }

    /** Returns the topic's id. */
    private String createOrContinue(BackupTopic topic, NodeClients nodes) throws IOException, InterruptedException {
        TopicDescription here = present.get(topic.getName());
        if (here != null && isFilled) return here.getId();
        if (here != null && !MqttStateRestore.isState(topic)) {
            written.put(topic.getName(), RestoredEnd.read(nodes, here));
            return here.getId();
        }
        // MQTT's state has other records in each attempt, and no node uses it yet.
        if (here != null)
            node.call(
                    TopicsMethods.DELETE,
                    DeleteTopicRequest.newBuilder().setName(topic.getName()).build());
        return node.call(TopicsMethods.CREATE, whileFilled(topic)).getTopic().getId();
    }

    private boolean hasAllRecords(BackupTopic topic) {
        return isFilled && present.containsKey(topic.getName());
    }

    private RestoredEnd written(BackupTopic topic, BackupPartition partition) {
        if (hasAllRecords(topic)) return RestoredEnd.COMPLETE;
        List<RestoredEnd> ends = written.getOrDefault(topic.getName(), List.of());
        return partition.getPartition() < ends.size() ? ends.get(partition.getPartition()) : RestoredEnd.EMPTY;
    }

    /** Turns the filled topics of queues into queues, and binds them. */
    void startQueues() throws IOException, InterruptedException {
        List<BackupTopic> queues =
                BackedUpQueues.inStartOrder(contents.getTopicsList(), contents.getVirtualHostsList());
        if (BackedUpQueues.haveCycle(queues, contents.getVirtualHostsList()))
            job.progress.add(RestoreSteps.BINDING_QUEUES);
        for (BackupTopic queue : queues) {
            configure(queue);
            job.exchanges.bindQueue(queue);
        }
        job.progress.remove(RestoreSteps.BINDING_QUEUES::equals);
        job.exchanges.bindTopics();
    }

    /** Nodes begin to serve MQTT when its state topic is compacted, and then need the other topics and the queues. */
    void startMqtt() throws IOException, InterruptedException {
        for (BackupTopic topic : contents.getTopicsList()) if (MqttStateRestore.isState(topic)) configure(topic);
    }

    /** Without schema validation, which records from before it was set may fail. */
    private static CreateTopicRequest whileFilled(BackupTopic topic) {
        CreateTopicRequest.Builder creation = creation(topic).putAllConfig(WHILE_FILLED);
        SchemaValidation.SETTINGS.forEach(creation::removeConfig);
        creation.removeConfig(IcebergTopics.ENABLE);
        // a queue is filled as a plain topic, so that its messages keep their timestamps
        creation.removeConfig(QueueConfig.KEY);
        return creation.build();
    }

    private static CreateTopicRequest.Builder creation(BackupTopic topic) {
        return CreateTopicRequest.newBuilder()
                .setName(topic.getName())
                .setPartitions(topic.getPartitionsCount())
                .setReplicationFactor(topic.getReplicationFactor())
                .putAllConfig(topic.getConfigMap());
    }

    private void fill(BackupListener listener) throws IOException, InterruptedException {

        try (RecordReplay replay = new RecordReplay(node, newIds, folder, listener)) {
            List<BackupTopic> kept = contents.getTopicsList().stream()
                    .filter(topic -> !BackedUpQueues.isQueue(topic) && !MqttStateRestore.isState(topic))
                    .toList();
            fillAtFormerOffsets(kept, new BatchUpload(node), listener);
            MqttStateRestore mqtt = null;
            for (BackupTopic topic : contents.getTopicsList())
                if (MqttStateRestore.isState(topic) && !hasAllRecords(topic)) {
                    mqtt = new MqttStateRestore(job.contents, newIds, job::translation);
                    mqtt.read(replay, topic);
                }
            for (BackupTopic topic : contents.getTopicsList()) {
                if (MqttStateRestore.isState(topic) || !BackedUpQueues.isQueue(topic)) continue;
                for (BackupPartition partition : topic.getPartitionsList()) {
                    OffsetTranslation offsets = job.translation(topic.getName(), partition.getPartition());
                    replay.write(topic, partition, offsets, written(topic, partition));
                }
            }
            if (mqtt != null) mqtt.write(replay, node);
            replay.finish();
        }
    }

    private void fillAtFormerOffsets(List<BackupTopic> topics, BatchUpload upload, BackupListener listener)
            throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(PARTITIONS_AT_A_TIME);
        try {
            List<Future<Boolean>> writes = new ArrayList<>();
            for (BackupTopic topic : topics)
                for (BackupPartition partition : topic.getPartitionsList()) {
                    job.translation(topic.getName(), partition.getPartition()).keepOffsets(partition.getEndOffset());
                    if (hasAllRecords(topic)) continue;
                    BatchReplay replay = new BatchReplay(
                            upload, listener, topic, partition, String.valueOf(newIds.get(topic.getName())));
                    writes.add(threads.submit(() -> {
                        if (topic.getMirrored() && contents.hasMirrors()) replay.keepTransactions();
                        replay.write(folder, node, written(topic, partition));
                        return true;
                    }));
                }
            for (Future<Boolean> write : writes) write.get();
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new BackupException(String.valueOf(cause.getMessage()), cause);
        } finally {
            threads.shutdownNow();
        }
    }

    private void configure(BackupTopic topic) throws IOException, InterruptedException {
        TopicDescription before = present.get(topic.getName());
        if (before != null && !isBeingFilled(before)) return;
        Map<String, String> settings = BackedUpQueues.isQueue(topic)
                ? topic.getConfigMap()
                : Retries.of(() -> new RestoredRetention(node)).settings(topic.getConfigMap(), topic.getInheritedMap());
        AlterTopicConfigRequest own = AlterTopicConfigRequest.newBuilder()
                .setName(topic.getName())
                .putAllSet(settings)
                .addAllRemove(WHILE_FILLED.keySet().stream()
                        .filter(name -> !settings.containsKey(name))
                        .toList())
                .build();
        Retries.of(() -> node.call(TopicsMethods.ALTER_CONFIG, own));
    }
}
