package akkord.sharding.backup;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupGroup;
import akkord.protocol.grpc.v1.BackupOffset;
import akkord.protocol.grpc.v1.BackupPartition;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DescribeFeaturesRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.FeaturesMethods;
import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.RestoreSettingsRequest;
import akkord.protocol.grpc.v1.StoredExtent;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.protocol.metadata.Feature;
import akkord.protocol.queue.QueueConfig;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/** Restores one backup into a running cluster. Existing topics are never changed. */
public final class Restore {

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

    /** This many offsets, with their metadata, fit into one message between nodes. */
    private static final int OFFSETS_AT_A_TIME = 40;

    private static final int PARTITIONS_AT_A_TIME = 4;
    private static final int NAMED_MAX = 10;

    private final AkkordClient node;
    private final BackupFolder folder;
    private final BackupContents contents;
    private final Map<TopicPartition, OffsetTranslation> translations = new HashMap<>();
    private final Map<String, TopicId> newIds = new HashMap<>();
    private final List<String> deletions = new ArrayList<>();

    /** @param contents from {@link BackupFolder#verified}, with the desired replication factors and settings */
    public Restore(AkkordClient node, BackupFolder folder, BackupContents contents) {
        this.node = node;
        this.folder = folder;
        this.contents = contents;
    }

    /** Refuses a restore that would fail halfway. Changes nothing. */
    public void check() throws IOException, InterruptedException {
        Set<String> present = node
                .call(
                        TopicsMethods.LIST,
                        ListTopicsRequest.newBuilder().setIncludeInternal(true).build())
                .getTopicsList()
                .stream()
                .map(TopicSummary::getName)
                .collect(Collectors.toSet());
        RestoredRetention retention = new RestoredRetention(node);
        List<String> taken = contents.getTopicsList().stream()
                .map(BackupTopic::getName)
                .filter(present::contains)
                .toList();
        List<String> unfinished = new ArrayList<>();
        for (String topic : taken) if (isBeingFilled(topic)) unfinished.add(topic);
        if (!unfinished.isEmpty())
            throw new BackupException(
                    "A restore of " + named(unfinished)
                            + " has not finished, so records and settings may be missing: unless it still runs, delete what it has made and run it again.");
        if (!taken.isEmpty())
            throw new BackupException(
                    "The cluster has " + named(taken)
                            + " already: a restore replaces no topic. Delete what is to be replaced, or choose others with --topic.");
        for (BackupTopic topic : contents.getTopicsList())
            node.call(
                    TopicsMethods.CREATE, creation(topic).setValidateOnly(true).build());
        checkGroups();
        // The restored settings of all nodes then decide, as they did before.
        if (present.isEmpty()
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
            long bytes = folder.files(topic, partition).stream()
                    .mapToLong(BatchFile.Part::bytes)
                    .sum();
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
    public List<String> deletions() {
        return deletions;
    }

    /** Detects a topic of an unfinished restore. A killed restore leaves no trace except the temporary settings. */
    private boolean isBeingFilled(String topic) throws InterruptedException {
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        return node.call(TopicsMethods.DESCRIBE, request).getTopic().getConfigList().stream()
                .filter(entry -> entry.getSource().equals("topic"))
                .map(entry -> Map.entry(entry.getName(), entry.getValue()))
                .toList()
                .containsAll(WHILE_FILLED.entrySet());
    }

    private void checkGroups() throws IOException, InterruptedException {
        Map<String, GroupSummary> present = new HashMap<>();
        Retries.of(() -> node.call(GroupsMethods.LIST, ListGroupsRequest.getDefaultInstance()))
                .getGroupsList()
                .forEach(group -> present.put(group.getName(), group));
        for (BackupGroup group : contents.getGroupsList()) {
            GroupSummary there = present.get(group.getName());
            if (there == null || group.getOffsetsCount() == 0) continue;
            if (!there.getState().equals("Empty"))
                throw new BackupException("The group " + group.getName() + " has members: stop them first.");
            if (there.getType().equals("share") != group.getShare())
                throw new BackupException("The cluster has a group " + group.getName()
                        + " of another kind than the backup: delete it first.");
        }
    }

    /** Call it once, after {@link #check}. */
    public void run(BackupListener listener) throws IOException, InterruptedException {
        restoreSettings(listener);
        // restore group settings before creating topics: this cluster may have other limits for them
        for (BackupGroup group : contents.getGroupsList())
            if (group.getConfigCount() > 0) send(group.toBuilder().clearOffsets());
        BackedUpExchanges exchanges = new BackedUpExchanges(node, contents);
        exchanges.restoreExchanges();
        List<String> created = new ArrayList<>();
        try {
            for (BackupTopic topic : contents.getTopicsList()) {
                String id = node.call(TopicsMethods.CREATE, whileFilled(topic))
                        .getTopic()
                        .getId();
                created.add(topic.getName());
                newIds.put(topic.getName(), TopicId.parse(id));
            }
            fill(listener);
            for (BackupGroup group : contents.getGroupsList()) restore(group);
            for (BackupTopic topic : contents.getTopicsList())
                if (!BackedUpQueues.isQueue(topic) && !MqttStateRestore.isState(topic)) configure(topic);
            exchanges.bindExchangesAndTopics();
            for (BackupTopic queue :
                    BackedUpQueues.inStartOrder(contents.getTopicsList(), contents.getVirtualHostsList())) {
                configure(queue);
                exchanges.bindQueue(queue);
            }
            // nodes begin to serve MQTT when its state topic is compacted, and then need the other topics and queues
            for (BackupTopic topic : contents.getTopicsList()) if (MqttStateRestore.isState(topic)) configure(topic);
        } catch (IOException | ServerRefusedException failed) {
            if (created.isEmpty()) throw failed;
            // the topics are not deleted here, because a producer may have written to them
            throw new BackupException(
                    String.valueOf(failed.getMessage()).replaceFirst("\\.?$", ".")
                            + " The restore is not finished: delete " + named(created)
                            + " and run it again.",
                    failed);
        }
    }

    /**
     * Skipped if the cluster has topics: they inherit its settings, so a shorter retention would delete their records.
     */
    private void restoreSettings(BackupListener listener) throws InterruptedException {
        if (contents.getConfigCount() == 0) return;
        if (node.call(TopicsMethods.LIST, ListTopicsRequest.getDefaultInstance())
                        .getTopicsCount()
                > 0) {
            listener.remark(
                    "the cluster has topics, so it keeps its settings; the backup's are " + contents.getConfigMap());
            return;
        }
        node.call(
                BackupsMethods.RESTORE_SETTINGS,
                RestoreSettingsRequest.newBuilder()
                        .putAllConfig(contents.getConfigMap())
                        .build());
    }

    /** Without schema validation, which records from before it was set may fail. */
    private static CreateTopicRequest whileFilled(BackupTopic topic) {
        CreateTopicRequest.Builder creation = creation(topic).putAllConfig(WHILE_FILLED);
        SchemaValidation.SETTINGS.forEach(creation::removeConfig);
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
        for (BackupGroup group : contents.getGroupsList())
            for (BackupOffset offset : group.getOffsetsList())
                translation(offset.getTopic(), offset.getPartition()).want(offset.getOffset());
        boolean keepsOffsets = Feature.COPIED_BATCHES.isAllowedAt(
                node.call(FeaturesMethods.DESCRIBE, DescribeFeaturesRequest.getDefaultInstance())
                        .getLevel());
        Set<String> renumbered = new TreeSet<>();
        try (RecordReplay replay =
                new RecordReplay(node, keepsOffsets ? new BatchUpload(node) : null, newIds, folder, listener)) {
            List<BackupTopic> kept = contents.getTopicsList().stream()
                    .filter(topic -> keepsOffsets && !BackedUpQueues.isQueue(topic) && !MqttStateRestore.isState(topic))
                    .toList();
            fillAtFormerOffsets(kept, new BatchUpload(node), listener);
            MqttStateRestore mqtt = null;
            for (BackupTopic topic : contents.getTopicsList())
                if (MqttStateRestore.isState(topic)) {
                    mqtt = new MqttStateRestore(contents, newIds, this::translation);
                    mqtt.read(replay, topic);
                }
            for (BackupTopic topic : contents.getTopicsList()) {
                if (MqttStateRestore.isState(topic) || keepsOffsets && !BackedUpQueues.isQueue(topic)) continue;
                for (BackupPartition partition : topic.getPartitionsList()) {
                    OffsetTranslation offsets = translation(topic.getName(), partition.getPartition());
                    replay.write(topic, partition, offsets);
                    if (!keepsOffsets && offsets.records() != partition.getEndOffset()) renumbered.add(topic.getName());
                }
            }
            if (mqtt != null) mqtt.write(replay);
            replay.finish();
        }
        if (!renumbered.isEmpty())
            listener.remark(
                    "the records of " + named(renumbered)
                            + " have new offsets, because the cluster is below feature level 4: those of groups are translated, those kept elsewhere are not");
    }

    private void fillAtFormerOffsets(List<BackupTopic> topics, BatchUpload upload, BackupListener listener)
            throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(PARTITIONS_AT_A_TIME);
        try {
            List<Future<Boolean>> writes = new ArrayList<>();
            for (BackupTopic topic : topics)
                for (BackupPartition partition : topic.getPartitionsList()) {
                    translation(topic.getName(), partition.getPartition()).keepOffsets();
                    BatchReplay replay = new BatchReplay(
                            upload, listener, topic, partition, String.valueOf(newIds.get(topic.getName())));
                    writes.add(threads.submit(() -> {
                        replay.write(folder, node);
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

    private OffsetTranslation translation(String topic, int partition) {
        return translations.computeIfAbsent(new TopicPartition(topic, partition), first -> new OffsetTranslation());
    }

    private void restore(BackupGroup group) throws IOException, InterruptedException {
        BackupGroup.Builder part = group.toBuilder().clearOffsets().clearConfig();
        for (BackupOffset offset : group.getOffsetsList()) {
            if (part.getOffsetsCount() == OFFSETS_AT_A_TIME) send(part);
            part.addOffsets(offset.toBuilder()
                    .setOffset(translation(offset.getTopic(), offset.getPartition())
                            .of(offset.getOffset())));
        }
        send(part);
    }

    private void send(BackupGroup.Builder part) throws IOException, InterruptedException {
        Retries.of(() -> node.call(BackupsMethods.RESTORE_GROUP, part.build()));
        part.clearOffsets();
    }

    private void configure(BackupTopic topic) throws IOException, InterruptedException {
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

    static String named(Collection<String> topics) {
        String some = topics.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return topics.size() > NAMED_MAX ? some + " and " + (topics.size() - NAMED_MAX) + " more" : some;
    }
}
