package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.sharding.backup.Backup;
import akkord.sharding.backup.BackupFolder;
import akkord.sharding.backup.BackupListener;
import akkord.sharding.backup.Restore;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.client.GrpcProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code akkord backup} and {@code akkord restore} on a real node; on three they run in {@link RollingUpgradeTest}. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the node of BackupTest")
class BackupTest {

    @TempDir
    static Path data;

    private static RunningNode node;
    private static ClusterContents cluster;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        node = RunningNode.start(
                data.resolve("node"),
                "-Dbroker.log.cleaner.backoff.ms=20",
                "-Dbroker.group.initial.rebalance.delay.ms=0",
                "-Dakkord.backup.read-bytes-max=300");
        cluster = new ClusterContents(node.kafkaServer());
    }

    @AfterAll
    static void stop() {
        cluster.close();
        node.close();
    }

    @Test
    void anotherClusterGetsRecordsSettingsAndGroups() throws Exception {
        new SampleData(cluster, "").write();
        node.run("backup", folder.toString()).succeeded();
        try (RunningNode other = RunningNode.start(data.resolve("other"));
                ClusterContents restored = new ClusterContents(other.kafkaServer())) {
            other.run("restore", folder.toString()).succeeded();

            for (String topic : Stream.concat(SampleData.CODECS.stream(), Stream.of("stamped", "trimmed", "dlq.jobs"))
                    .toList()) {
                assertThat(restored.lines(topic)).isNotEmpty().isEqualTo(cluster.lines(topic));
                assertThat(offsets(other, topic)).isEqualTo(offsets(node, topic));
                assertThat(restored.config(ConfigResource.Type.TOPIC, topic))
                        .isEqualTo(cluster.config(ConfigResource.Type.TOPIC, topic));
            }
            assertThat(restored.config(ConfigResource.Type.BROKER, "")).containsEntry("log.retention.ms", "-1");
            assertThat(restored.config(ConfigResource.Type.GROUP, "workers"))
                    .isEqualTo(cluster.config(ConfigResource.Type.GROUP, "workers"));
            assertThat(restored.committed("classic"))
                    .containsEntry(new TopicPartition("trimmed", 0), new OffsetAndMetadata(4, "note 25"));
            try (KafkaConsumer<String, String> member =
                    restored.consumer("group.id", "consumer", "group.protocol", "consumer")) {
                member.subscribe(List.of("trimmed"));
                assertThat(member.poll(PATIENCE))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("größe 8", "größe 10");
                other.run("topic", "delete", "trimmed").succeeded();
                other.run("restore", folder.toString(), "--topic=trimmed").refused("has members");
            }
            assertThat(new SampleData(restored, "").work(job -> AcknowledgeType.ACCEPT))
                    .containsExactly("job 6", "job 7", "job 8", "job 9");

            restored.admin
                    .deleteTopics(restored.admin.listTopics().names().get())
                    .all()
                    .get();
            restored.create("bystander", 1, Map.of());
            assertThat(other.run("restore", folder.toString()).succeeded().err())
                    .contains("keeps its settings", "log.retention.ms");
        }
    }

    /** Each committed record's offset and value. */
    private static List<String> offsets(RunningNode at, String topic) throws Exception {
        try (ClusterContents contents = new ClusterContents(at.kafkaServer())) {
            return contents.records(topic).stream()
                    .map(record -> record.offset() + " " + record.value())
                    .toList();
        }
    }

    @Test
    void anIncrementalBackupReadsOnlyNewRecordsAndOutlivesItsBase() throws Exception {
        cluster.create("growing", 1, Map.of());
        Path monday = folder.resolve("monday");
        Path tuesday = folder.resolve("tuesday");
        Path wednesday = folder.resolve("wednesday");
        try (KafkaProducer<String, String> producer = cluster.producer("transactional.id", "overnight")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("growing", "open at the first backup"))
                    .get();
            node.run("backup", monday.toString(), "--topic=growing").succeeded();
            producer.commitTransaction();
        }
        node.run("tuesday".getBytes(UTF_8), "produce", "growing").succeeded();
        AtomicLong read = new AtomicLong();
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
            new Backup(new BackupFolder(tuesday), new BackupFolder(monday), new BackupListener() {
                        @Override
                        public void copied(long records, long bytes) {
                            read.addAndGet(records);
                        }

                        @Override
                        public void remark(String sentence) {}
                    })
                    .take(client, client::at, Set.of("growing"));
        }
        assertThat(read).hasValue(1);
        node.run("wednesday".getBytes(UTF_8), "produce", "growing").succeeded();
        node.run("backup", wednesday.toString(), "--topic=growing", "--since", tuesday.toString())
                .succeeded();
        List<String> expected = offsets(node, "growing");
        for (Path base : List.of(monday, tuesday)) FileUtils.deleteFully(base);

        node.run("topic", "delete", "growing").succeeded();
        node.run("restore", wednesday.toString()).succeeded();

        assertThat(offsets(node, "growing")).hasSize(3).isEqualTo(expected);
    }

    /** The backup has the records a to e of the topic old, of which the first two were deleted, and a group at d. */
    @Test
    void aBackupOfTheLastReleaseIsRestoredAtItsOffsets() throws Exception {
        node.run(
                        "restore",
                        Akkord.home()
                                .resolve("src/test/resources/released/backup-0.2.0")
                                .toString(),
                        "--config=retention.ms=-1")
                .succeeded();
        assertThat(offsets(node, "old")).containsExactly("2 c", "3 d", "4 e");
        assertThat(cluster.committed("old-readers")
                        .get(new TopicPartition("old", 0))
                        .offset())
                .isEqualTo(3);
    }

    @Test
    void aRecordLargerThanAGrpcMessageIsRestored() throws Exception {
        cluster.create("huge", 1, Map.of("max.message.bytes", "20000000"));
        try (KafkaProducer<String, String> producer = cluster.producer("max.request.size", "20000000")) {
            for (String value : List.of("before", "x".repeat(9 << 20), "after"))
                producer.send(new ProducerRecord<>("huge", value)).get();
        }
        node.run("backup", folder.toString(), "--topic=huge").succeeded();
        node.run("topic", "delete", "huge").succeeded();
        node.run("restore", folder.toString()).succeeded();
        assertThat(cluster.values("huge")).map(String::length).containsExactly(6, 9 << 20, 5);
        node.run("topic", "delete", "huge").succeeded();
    }

    @Test
    void transactionsAreWholeAndInStepWithTheirGroup() throws Exception {
        new BackedUpTransactions(node, cluster).areWholeAndInStepWithTheirGroup(folder, 4);
    }

    @Test
    void keysThatAreWrittenAgainDuringTheCopyKeepTheirValuesOfTheCut() throws Exception {
        cluster.create(
                "prices", 1, Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        try (KafkaProducer<String, String> producer = cluster.producer("linger.ms", "0")) {
            writePrices(producer, "old");
            writePrices(producer, "cut");
            Eventually.holds(
                    "it is compacted", PATIENCE, () -> !cluster.values("prices").contains("old 0"));
            TopicPartition partition = new TopicPartition("prices", 0);
            cluster.admin
                    .alterConsumerGroupOffsets("shop", Map.of(partition, new OffsetAndMetadata(25)))
                    .all()
                    .get();

            takeAndMeanwhile("prices", () -> writePrices(producer, "new"));

            Eventually.holds("compaction goes on", PATIENCE, () -> !cluster.values("prices")
                    .contains("cut 0"));
            node.run("topic", "delete", "prices").succeeded();
            node.run("restore", folder.toString(), "--config=cleanup.policy=delete")
                    .succeeded();
            List<String> values = cluster.values("prices");
            assertThat(values)
                    .endsWith(
                            IntStream.range(0, 20).mapToObj(key -> "cut " + key).toArray(String[]::new));
            assertThat(cluster.committed("shop").get(partition).offset()).isEqualTo(25);
            assertThat(offsets(node, "prices")).contains("25 cut 5");
        }
    }

    private static void writePrices(KafkaProducer<String, String> producer, String value) {
        for (int key = 0; key < 20; key++) {
            producer.send(new ProducerRecord<>("prices", "key " + key, value + " " + key));
            producer.flush();
        }
    }

    @Test
    void recordsThatAreDeletedDuringTheCopyLeaveNoHole() throws Exception {
        writeLongLines("expiring");
        Map<TopicPartition, RecordsToDelete> firstTwo =
                Map.of(new TopicPartition("expiring", 0), RecordsToDelete.beforeOffset(2));
        assertThat(takeAndMeanwhile("expiring", () -> cluster.admin
                        .deleteRecords(firstTwo)
                        .all()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()))
                .singleElement()
                .asString()
                .contains("below offset 2");
        node.run("topic", "delete", "expiring").succeeded();
        node.run("restore", folder.toString()).succeeded();
        assertThat(cluster.values("expiring")).containsExactly("c".repeat(200));
    }

    @Test
    @Tag("faults")
    void aBackupBeginsAgainWhenARestartedNodeHasLostItsHold() throws Exception {
        try (RunningNode restarted = RunningNode.of(1, folder.resolve("node"), "-Dakkord.backup.read-bytes-max=1")
                        .restart();
                AkkordClient client = new AkkordClient(ServerAddress.parse(restarted.server()), PATIENCE)) {
            try (ClusterContents own = new ClusterContents(restarted.kafkaServer());
                    KafkaProducer<String, String> producer = own.producer()) {
                own.create("latest", 1, Map.of("cleanup.policy", "compact"));
                for (String key : List.of("a", "b"))
                    producer.send(new ProducerRecord<>("latest", key, key)).get();
            }
            List<String> remarks = new ArrayList<>();
            BackupFolder files = new BackupFolder(folder.resolve("backup"));

            new Backup(files, listener(remarks, () -> {
                        if (remarks.isEmpty()) restarted.kill9().restart();
                    }))
                    .take(client, client::at, Set.of());

            assertThat(remarks).singleElement().asString().contains("begins again");
            assertThat(files.verified(Set.of()).getTopics(0).getPartitions(0).getEndOffset())
                    .isEqualTo(2);
        }
    }

    @Test
    void aTopicThatIsDeletedDuringTheCopyIsLeftOut() throws Exception {
        writeLongLines("fleeting");
        assertThat(takeAndMeanwhile("fleeting", () -> node.run("topic", "delete", "fleeting")
                        .succeeded()))
                .singleElement()
                .asString()
                .contains("fleeting was deleted");
        assertThat(node.run("backup", folder.toString(), "--verify").succeeded().out())
                .contains("0 topics");
    }

    @Test
    void offsetsOfTheGroupWithoutANameAreRestored() throws Exception {
        writeLongLines("ancient");
        TopicPartition partition = new TopicPartition("ancient", 0);
        cluster.admin
                .alterConsumerGroupOffsets("", Map.of(partition, new OffsetAndMetadata(2)))
                .all()
                .get();
        node.run("backup", folder.toString(), "--topic=ancient").succeeded();
        node.run("topic", "delete", "ancient").succeeded();
        node.run("restore", folder.toString()).succeeded();
        assertThat(cluster.committed("")).containsEntry(partition, new OffsetAndMetadata(2));
    }

    @Test
    void noLimitOfATopicRefusesOrDeletesWhatIsRestored() throws Exception {
        writeLongLines("narrow");
        node.run("backup", folder.toString(), "--topic=narrow").succeeded();
        node.run("topic", "delete", "narrow").succeeded();
        Map<String, String> limits = Map.of(
                "max.message.bytes", "100",
                "retention.bytes", "1000000",
                "akkord.topic.retention.bytes", "1000000",
                "message.timestamp.before.max.ms", "1");
        BackupFolder files = new BackupFolder(folder);
        BackupContents.Builder contents = files.verified(Set.of()).toBuilder();
        contents.getTopicsBuilder(0).putAllConfig(limits);

        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
            new Restore(client, files, contents.build()).run(listener(new ArrayList<>(), () -> {
                assertThat(node.run("topic", "describe", "narrow").succeeded().out())
                        .doesNotContain("1000000");
            }));
        }

        assertThat(cluster.values("narrow")).hasSize(3);
        assertThat(cluster.config(ConfigResource.Type.TOPIC, "narrow"))
                .containsAllEntriesOf(limits)
                .doesNotContainKey("cleanup.policy");
    }

    @Test
    void anInterruptedRestoreContinuesInItsPartitionUnlessAnotherClientHasWrittenThere() throws Exception {
        cluster.create("halted", 1, Map.of());
        for (String letter : List.of("a", "b", "c", "d"))
            node.run(letter.repeat(900_000).getBytes(UTF_8), "produce", "halted")
                    .succeeded();
        node.run("backup", folder.toString(), "--topic=halted").succeeded();

        restoreFirstBatches("halted");
        node.run("early".getBytes(UTF_8), "produce", "halted").succeeded();
        var refused = node.run("restore", folder.toString());
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("Another client has written to halted-0");

        restoreFirstBatches("halted");
        node.run("restore", folder.toString()).succeeded();
        assertThat(cluster.values("halted"))
                .extracting(value -> value.charAt(0))
                .containsExactly('a', 'b', 'c', 'd');
        node.run("restore", folder.toString()).refused("halted already");
    }

    private void restoreFirstBatches(String topic) throws Exception {
        node.run("topic", "delete", topic).succeeded();
        try (GrpcProxy proxy = new GrpcProxy(node.server())) {
            proxy.cutAfter((method, request) -> method.equals("Backups/RestoreBatches"));
            Commands.run("restore", folder.toString(), "--server=" + proxy.address())
                    .refused("run the same command again");
        }
    }

    @Test
    void settingsOfAGroupThatTheClusterRefusesEndARestoreBeforeItMakesATopic() throws Exception {
        writeLongLines("bounded");
        node.run("backup", folder.toString(), "--topic=bounded").succeeded();
        node.run("topic", "delete", "bounded").succeeded();
        BackupFolder files = new BackupFolder(folder);
        BackupContents.Builder contents = files.verified(Set.of()).toBuilder();
        contents.addGroupsBuilder().setName("hasty").putConfig("consumer.session.timeout.ms", "1");

        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
            Restore restore = new Restore(client, files, contents.build());
            assertThatThrownBy(() -> restore.run(listener(new ArrayList<>(), () -> {})))
                    .hasMessageContaining("consumer.session.timeout.ms");
        }
        assertThat(cluster.admin.listTopics().names().get()).doesNotContain("bounded");
    }

    /** Each takes a read of its own. */
    private static void writeLongLines(String topic) throws Exception {
        cluster.create(topic, 1, Map.of());
        for (String letter : List.of("a", "b", "c"))
            node.run(letter.repeat(200).getBytes(UTF_8), "produce", topic).succeeded();
    }

    /** @param change runs after each read @return the remarks */
    private List<String> takeAndMeanwhile(String topic, Runnable change) throws Exception {
        List<String> remarks = new CopyOnWriteArrayList<>();
        try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
            new Backup(new BackupFolder(folder), listener(remarks, change))
                    .take(client, address -> new AkkordClient(address, PATIENCE), Set.of(topic));
        }
        return remarks;
    }

    private static BackupListener listener(List<String> remarks, Runnable change) {
        return new BackupListener() {
            @Override
            public void copied(long records, long bytes) {
                change.run();
            }

            @Override
            public void remark(String sentence) {
                remarks.add(sentence);
            }
        };
    }

    @Test
    void aDamagedOrUnfinishedBackupAndAnExistingTopicAreRefusedBeforeAnythingChanges() throws Exception {
        writeLongLines("fragile");
        String backup = folder.toString();
        node.run("restore", backup).refused("no backup");
        node.run("backup", backup, "--topic=unheard-of").refused("no topic unheard-of");
        node.run("backup", backup, "--topic=fragile").succeeded();
        node.run("backup", backup).refused("not empty");
        node.run("restore", backup).refused("fragile already");
        node.run("topic", "delete", "fragile").succeeded();
        node.run("restore", backup, "--replication-factor=2").refused("larger than the number of nodes");
        node.run("restore", backup, "--dry-run").succeeded();

        Path records = folder.resolve("records")
                .toFile()
                .listFiles((parent, name) -> name.endsWith(".log"))[0]
                .toPath();
        for (Path file : List.of(records, folder.resolve("manifest"))) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[7] ^= 1;
            Files.write(file, bytes);
            node.run("restore", backup).refused("damaged", file.toString());
            Files.write(file, Arrays.copyOf(bytes, bytes.length / 3));
            node.run("backup", backup, "--verify").refused("damaged", file.toString());
            Files.delete(file);
            node.run("restore", backup).refused(file.equals(records) ? "missing" : "not finished");
        }
        assertThat(cluster.admin.listTopics().names().get()).doesNotContain("fragile");
    }
}
