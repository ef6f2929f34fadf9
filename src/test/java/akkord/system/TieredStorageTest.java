package akkord.system;

import static akkord.system.TieredTopic.PATIENCE;
import static akkord.system.TieredTopic.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.store.FolderStore;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** One node with a folder as its object store. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the tiered node")
class TieredStorageTest {

    @TempDir
    static Path folder;

    private static Path store;
    private static RunningNode node;
    private static Admin admin;

    @BeforeAll
    static void start() throws IOException {
        store = Files.createDirectory(folder.resolve("store"));
        List<String> options = new ArrayList<>(TieredTopic.quickly());
        options.add("-Dakkord.store.folder=" + store);
        node = RunningNode.start(folder.resolve("node"), options.toArray(String[]::new));
        admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()));
    }

    @AfterAll
    static void stop() {
        admin.close(Duration.ZERO);
        node.close();
    }

    private static TieredTopic topic(String name, String... settings) throws Exception {
        return new TieredTopic(node.kafkaServer(), admin, name).create(1, settings);
    }

    private static List<Path> objects(String topicId, String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        new FolderStore(store, "").list("", key -> {
            if (key.contains(topicId) && key.endsWith(suffix)) found.add(store.resolve(key));
        });
        return found;
    }

    private static void set(ConfigResource.Type type, String name, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> ops = settings.entrySet().stream()
                .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), ops))
                .all()
                .get();
    }

    private static String metrics() throws IOException {
        try (InputStream page =
                URI.create("http://" + node.server() + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<Integer> printedKeys(String... command) {
        return node.run(command)
                .succeeded()
                .out()
                .lines()
                .map(line -> line.replaceFirst(".*?\"key\": ?\"(\\d+)\".*", "$1"))
                .map(Integer::valueOf)
                .toList();
    }

    @Test
    void everyReaderSeesOneLogAlsoAfterAKill() throws Exception {
        TieredTopic topic = topic("history").write(0, 450).awaitRemoteBelow(380);
        TieredTopic wiped = topic("wiped").write(0, 250).awaitRemoteBelow(180);
        int uploaded = (int) wiped.offset(OffsetSpec.earliestPendingUpload());
        node.kill9();
        Files.move(node.partitionFolder("wiped", 0), folder.resolve("lost-log"));
        Files.deleteIfExists(node.data().resolve("log/recovery-points"));
        node.restart();

        assertThat(wiped.write(uploaded, uploaded + 5).keys(0))
                .as("a log that was lost continues after the store's records")
                .isEqualTo(numbers(0, uploaded + 5));

        assertThat(topic.keys(0)).isEqualTo(numbers(0, 450));
        assertThat(topic.offset(OffsetSpec.earliest())).isZero();
        assertThat(topic.offset(OffsetSpec.forTimestamp(1))).isZero();
        assertThat(topic.offset(OffsetSpec.latestTiered()) + 1)
                .isEqualTo(topic.offset(OffsetSpec.earliestLocal()))
                .isEqualTo(topic.offset(OffsetSpec.earliestPendingUpload()));
        assertThat(printedKeys("consume", "history", "--json")).isEqualTo(numbers(0, 450));
        assertThat(printedKeys("query", "history", "--key", "7", "--json")).containsExactly(7);
        assertThat(printedKeys("query", "history", "--newest-first", "--json"))
                .isEqualTo(Lists.reverse(numbers(0, 450)));
        assertThat(metrics())
                .contains(
                        "kafka_server_brokertopicmetrics_remotelogmetadatacount{topic=\"history\"} 4",
                        "remotefetchbytes_total{topic=\"history\"}");
        assertThat(node.run("topic", "describe", "history").succeeded().out())
                .contains("UPLOADED-TO")
                .containsPattern("MiB +4 +0 B +ok");
        assertThat(node.run("backup", folder.resolve("backup").toString(), "--topic", "history")
                        .succeeded()
                        .out())
                .contains("1 topic (4.3 MiB)");
    }

    @Test
    void aShareGroupGetsEachRemoteRecordAtItsFirstDelivery() throws Exception {
        topic("jobs").write(0, 250).awaitRemoteBelow(180);
        set(ConfigResource.Type.GROUP, "workers", Map.of("share.auto.offset.reset", "by_duration:PT1H"));
        List<Integer> keys = new ArrayList<>();

        try (var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", node.kafkaServer(), "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            Eventually.holds("all records are delivered", PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> {
                    assertThat(record.deliveryCount()).contains((short) 1);
                    keys.add(Integer.valueOf(record.key()));
                });
                return keys.size() >= 250;
            });
        }

        assertThat(keys).containsExactlyInAnyOrderElementsOf(numbers(0, 250));
    }

    @Test
    void anAbortedTransactionStaysHiddenInBothTiers() throws Exception {
        TieredTopic topic = topic("ledger");
        try (var producer = topic.producer(Map.of("transactional.id", "ledger"))) {
            producer.initTransactions();
            producer.beginTransaction();
            topic.send(producer, 0, 130);
            producer.commitTransaction();
            producer.beginTransaction();
            topic.send(producer, 130, 350);
            producer.abortTransaction();
        }
        topic.write(350, 360).awaitRemoteBelow(280);

        List<Integer> committed = Stream.concat(numbers(0, 130).stream(), numbers(350, 360).stream())
                .toList();
        assertThat(topic.keys(0)).isEqualTo(committed);
        assertThat(printedKeys("consume", "ledger", "--json")).isEqualTo(committed);
    }

    @Test
    void deletedRecordsRetentionAndADeletedTopicReachTheStore() throws Exception {
        TieredTopic topic = topic("shrinking").write(0, 550).awaitRemoteBelow(480);
        String id = topic.id();

        var deleted = admin.deleteRecords(Map.of(topic.partition(), RecordsToDelete.beforeOffset(150)));
        assertThat(deleted.lowWatermarks().get(topic.partition()).get().lowWatermark())
                .isEqualTo(150);
        assertThat(topic.offset(OffsetSpec.earliest())).isEqualTo(150);
        assertThat(topic.keys(150)).isEqualTo(numbers(150, 550));
        Eventually.holds(
                "the first segment is deleted",
                PATIENCE,
                () -> objects(id, ".log").size() == 4);

        set(ConfigResource.Type.TOPIC, "shrinking", Map.of("retention.bytes", "2000000"));
        Eventually.holds(
                "retention leaves two segments",
                PATIENCE,
                () -> objects(id, ".log").size() == 2);

        admin.deleteTopics(List.of("shrinking")).all().get();
        Eventually.holds(
                "all objects are deleted", PATIENCE, () -> objects(id, "").isEmpty());
    }

    @Test
    void switchingTieringOffNeedsConsentAndOnAgainBringsNothingBack() throws Exception {
        TieredTopic topic = topic("switched").write(0, 250).awaitRemoteBelow(180);
        long localStart = topic.offset(OffsetSpec.earliestLocal());

        assertThatThrownBy(() -> set(ConfigResource.Type.TOPIC, "switched", Map.of("remote.storage.enable", "false")))
                .hasMessageContaining("remote.log.delete.on.disable=true");
        assertThatThrownBy(() -> set(ConfigResource.Type.TOPIC, "switched", Map.of("cleanup.policy", "compact")))
                .hasMessageContaining("a compacted topic cannot be tiered");
        set(
                ConfigResource.Type.TOPIC,
                "switched",
                Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        set(ConfigResource.Type.TOPIC, "switched", Map.of("remote.storage.enable", "true"));
        topic.write(250, 350).awaitRemoteBelow(280);

        assertThat(topic.offset(OffsetSpec.earliest())).isEqualTo(localStart);
        assertThat(topic.keys(localStart)).isEqualTo(numbers((int) localStart, 350));
        Eventually.holds("the former objects are deleted", PATIENCE, () -> objects(topic.id() + ".0/", "")
                .isEmpty());
    }

    @Test
    void whileTheStoreIsAwayLocalRecordsAreServedAndKept() throws Exception {
        TieredTopic topic = topic("patient").write(0, 150).awaitRemoteBelow(80);
        long localStart = topic.offset(OffsetSpec.earliestLocal());
        Path away = Files.move(store, folder.resolve("away"));
        try {
            topic.write(150, 450);
            // The warning below may also be left from a slow upload in an earlier test, so it does not prove the
            // failure.
            Eventually.holds("the partition shows the failure", PATIENCE, () -> node.run("topic", "describe", "patient")
                    .succeeded()
                    .out()
                    .contains("failing: the folder " + store));
            RunningCluster.awaitTold(node, "has not uploaded segments of", "MiB free");
            assertThat(topic.offset(OffsetSpec.earliestLocal())).isEqualTo(localStart);
            assertThat(topic.keys(localStart)).isEqualTo(numbers((int) localStart, 450));
        } finally {
            Files.move(away, store);
        }

        assertThat(topic.awaitRemoteBelow(380).keys(0)).isEqualTo(numbers(0, 450));
    }
}
