package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A node is lost with its disks, and another is restored from the store. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class StoreRestoreTest {

    private static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "0");
    private static final String LARGE = "x".repeat(600_000);

    @TempDir
    Path folder;

    private RunningNode start(String name, String... more) throws IOException {
        List<String> options = new ArrayList<>(TieredTopic.quickly());
        options.add("-Dakkord.store.folder=" + Files.createDirectories(folder.resolve("store")));
        options.addAll(List.of(more));
        return RunningNode.start(folder.resolve(name), options.toArray(String[]::new));
    }

    private List<Path> objects(String part, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("store"))) {
            return files.filter(file ->
                            file.toString().contains(part) && file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void wholeTransactionsAndInheritedRetentionComeBackAndLostRecordsAreNamed() throws Exception {
        String oldId;
        try (RunningNode node = start("lost", "-Dbroker.log.retention.ms=-1");
                MirroredCluster lost = new MirroredCluster(node.kafkaServer(), Map.of())) {
            for (String topic : List.of("quiet", "ledger", "old")) lost.create(topic, 1, 1, TIERED);
            oldId = new TieredTopic(lost.servers, lost.admin, "old").id();
            lost.write("quiet", "waits");
            try (var producer = lost.producer(Map.of("transactional.id", "ledger"))) {
                producer.initTransactions();
                for (int number = 0; number < 5; number++) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("ledger", "credit"));
                    producer.commitTransaction();
                }
            }
            try (var producer = lost.producer(Map.of())) {
                long monthAgo = System.currentTimeMillis() - Duration.ofDays(30).toMillis();
                for (int number = 0; number < 4; number++)
                    producer.send(new ProducerRecord<>("old", 0, monthAgo, "" + number, LARGE))
                            .get();
                for (int number = 0; number < 2; number++)
                    producer.send(new ProducerRecord<>("ledger", LARGE)).get();
            }
            Eventually.holds(
                    "the uploads",
                    TieredTopic.PATIENCE,
                    () -> lost.offset("old", OffsetSpec.earliestLocal()) == 3
                            && lost.offset("ledger", OffsetSpec.earliestLocal()) == 11);
            // Each partition's manifest and the node's report are renewed within a claim interval.
            for (int report = 0; report < 3; report++) {
                var written =
                        Files.getLastModifiedTime(objects("progress", ".report").get(0));
                Eventually.holds("the next report", TieredTopic.PATIENCE, () -> !Files.getLastModifiedTime(
                                objects("progress", ".report").get(0))
                        .equals(written));
            }
            node.kill9();
        }
        Files.delete(objects(oldId, ".log").get(1));

        try (RunningNode node = start("new");
                MirroredCluster restored = new MirroredCluster(node.kafkaServer(), Map.of())) {
            // As an interrupted restore leaves it.
            restored.create("ledger", 1, 1, Map.of("max.message.bytes", "0"));
            var ran = node.run("restore", "--from-store");

            ran.refused("without what is named above");
            assertThat(ran.out())
                    .contains("Left out: the offsets 1 to 1 of old-0")
                    .doesNotContain("every record");
            assertThat(restored.values("ledger")).filteredOn("credit"::equals).hasSize(5);
            assertThat(restored.read("old"))
                    .extracting(MirroredCluster.Line::key)
                    .containsExactly("0", "2");
            ConfigResource old = new ConfigResource(ConfigResource.Type.TOPIC, "old");
            assertThat(restored.admin
                            .describeConfigs(List.of(old))
                            .all()
                            .get()
                            .get(old)
                            .get("retention.ms")
                            .value())
                    .isEqualTo("-1");
        }
    }
}
