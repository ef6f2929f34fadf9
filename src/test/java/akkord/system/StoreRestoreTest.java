package akkord.system;

import static com.google.common.io.Files.fileTraverser;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.persistence.store.Content;
import akkord.persistence.store.FolderStore;
import akkord.persistence.store.ObjectStore;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
        options.replaceAll(option -> option.replace("snapshot-interval=0", "snapshot-interval=500ms"));
        options.addAll(List.of(more));
        return RunningNode.start(folder.resolve(name), options.toArray(String[]::new));
    }

    /** Unlike {@link Files#walk}, this does not fail when the node deletes a file meanwhile. */
    private List<Path> objects(String part, String suffix) {
        return Streams.stream(
                        fileTraverser().breadthFirst(folder.resolve("store").toFile()))
                .map(File::toPath)
                .filter(file ->
                        file.toString().contains(part) && file.toString().endsWith(suffix))
                .sorted()
                .toList();
    }

    @Test
    void wholeTransactionsAndInheritedRetentionComeBackAndLostRecordsAreNamed() throws Exception {
        String oldId;
        try (RunningNode node = start(
                        "lost",
                        "-Dbroker.log.retention.ms=-1",
                        "-Dakkord.store.sample-interval=100ms",
                        "-Dakkord.store.snapshot-size-max=100kB");
                MirroredCluster lost = new MirroredCluster(node.kafkaServer(), Map.of())) {
            for (String topic : List.of("quiet", "ledger", "old")) lost.create(topic, 1, 1, TIERED);
            oldId = new TieredTopic(lost.servers, lost.admin, "old").id();
            lost.write("quiet", "waits");
            for (String topic : List.of("small", "large", "damaged")) lost.create(topic, 1, 1, Map.of());
            lost.write("small", "kept");

            lost.write("damaged", "to be damaged");
            try (var producer = lost.producer(Map.of())) {
                producer.send(new ProducerRecord<>("large", LARGE)).get();
            }
            lost.commit("readers", "quiet", new OffsetAndMetadata(1));
            try (var producer = lost.producer(Map.of("transactional.id", "ledger"))) {
                producer.initTransactions();
                for (int number = 0; number < 5; number++) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("ledger", "credit"));
                    producer.flush();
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
            awaitReports();
            node.run("backup", folder.resolve("backup").toString(), "--topic=large,small")
                    .succeeded();
            Path deleted = objects(oldId, ".log").get(1);
            Files.delete(deleted);
            Eventually.holds(
                    "the background check to miss the object",
                    TieredTopic.PATIENCE,
                    () -> node.timesLogged(deleted.getFileName() + " is missing") > 0);
            Eventually.holds("a snapshot that began after the writes", TieredTopic.PATIENCE, () -> Files.readString(
                            objects("snapshot", "manifest").get(0), StandardCharsets.ISO_8859_1)
                    .contains("readers"));
            node.kill9();
        }
        for (Path piece : objects("records-", ""))
            if (Files.readString(piece, StandardCharsets.ISO_8859_1).contains("to be damaged"))
                Files.writeString(piece, "damage");

        try (RunningNode node = start("new");
                MirroredCluster restored = new MirroredCluster(node.kafkaServer(), Map.of())) {
            // As an interrupted restore leaves it.
            restored.create("ledger", 1, 1, Map.of("max.message.bytes", "0"));
            var ran = node.run("restore", "--from-store");

            ran.refused("without what is named above");
            assertThat(ran.out())
                    .contains("Left out: the offsets 1 to 1 of old-0")
                    .contains(
                            "the offsets 0 to 0 of quiet-0, which were not copied yet",
                            "the records of large: it is not tiered",
                            "the offsets 0 to 0 of damaged-0")
                    .doesNotContain("every record");
            assertThat(restored.values("small")).containsExactly("kept");
            assertThat(restored.committed("readers", "quiet").offset()).isZero();
            node.run("topic", "delete", "large").succeeded();
            node.run("restore", folder.resolve("backup").toString(), "--existing-topics")
                    .succeeded();
            assertThat(restored.values("large")).hasSize(1);
            assertThat(restored.values("ledger")).filteredOn("credit"::equals).hasSize(5);
            assertThat(restored.read("old"))
                    .extracting(MirroredCluster.Line::key)
                    .containsExactly("0", "2");
            try (ClusterContents contents = new ClusterContents(node.kafkaServer())) {
                for (String topic : List.of("old", "small", "large"))
                    assertThat(contents.config(ConfigResource.Type.TOPIC, topic))
                            .containsEntry("retention.ms", "-1");
            }
        }
    }

    @Test
    void aRecreatedTopicGetsNoOldOffsetsAndKeptTopicsAreNotCalledComplete() throws Exception {
        Path manifest;
        byte[] earlier;
        try (RunningNode node = start("lost", "-Dakkord.store.upload-wait-max=1s");
                MirroredCluster lost = new MirroredCluster(node.kafkaServer(), Map.of())) {
            lost.create("events", 1, 1, TIERED);
            lost.write("events", "old");
            lost.commit("readers", "events", new OffsetAndMetadata(1));
            Eventually.holds("a snapshot", TieredTopic.PATIENCE, () -> !objects("snapshot", "manifest")
                    .isEmpty());
            manifest = objects("snapshot", "manifest").get(0);
            Eventually.holds("a snapshot with the group", TieredTopic.PATIENCE, () -> Files.readString(
                            manifest, StandardCharsets.ISO_8859_1)
                    .contains("readers"));
            earlier = Files.readAllBytes(manifest);
            String formerId = new TieredTopic(lost.servers, lost.admin, "events").id();
            lost.admin.deleteTopics(List.of("events")).all().get();
            lost.create("events", 1, 1, TIERED);
            lost.write("events", "new");
            Eventually.holds("the former topic's objects are deleted", TieredTopic.PATIENCE, () -> objects(formerId, "")
                    .isEmpty());
            Eventually.holds(
                    "the upload", TieredTopic.PATIENCE, () -> lost.offset("events", OffsetSpec.earliestLocal()) == 1);
            awaitReports();
            node.kill9();
        }
        // As if the node had been lost before its next snapshot.
        Files.write(manifest, earlier);

        try (RunningNode node = start("new");
                MirroredCluster restored = new MirroredCluster(node.kafkaServer(), Map.of())) {
            String said = node.run("restore", "--from-store").succeeded().out();

            assertThat(restored.values("events")).containsExactly("new");
            assertThat(restored.admin.listGroups().all().get()).isEmpty();
            assertThat(said).contains("the snapshot lacks events");
            assertThat(node.run("restore", "--from-store", "--existing-topics")
                            .succeeded()
                            .out())
                    .contains("The records of events were here already, and were not checked")
                    .doesNotContain("every record");
            // As another restore leaves it that is killed before its last step.
            restored.admin.deleteTopics(List.of("events")).all().get();
            restored.create("events", 1, 1, Map.of("remote.storage.enable", "true", "max.message.bytes", "0"));
            node.run("restore", "--from-store", "--existing-topics").refused("A restore of events has not finished");
        }
    }

    @Test
    void aMirroredTransactionOfWhichOneHalfIsUploadedIsAborted() throws Exception {
        try (RunningNode upstream = RunningNode.start(folder.resolve("upstream"));
                RunningNode node = start("lost", "-Dakkord.store.snapshot-interval=0");
                MirroredCluster source = new MirroredCluster(upstream.kafkaServer(), Map.of());
                MirroredCluster lost = new MirroredCluster(node.kafkaServer(), Map.of());
                var bank = source.producer(Map.of("transactional.id", "bank"));
                var filler = source.producer(Map.of())) {
            source.create("ledger", 2, 1, Map.of("segment.bytes", "1048576"));
            bank.initTransactions();
            // The debits' partition gets more markers than the other, and is uploaded only up to the fifth transfer.
            for (int number = -20; number < 20; number++) {
                bank.beginTransaction();
                if (number >= 0) bank.send(new ProducerRecord<>("ledger", 0, "credit", ""));
                bank.send(new ProducerRecord<>("ledger", 1, number < 0 ? "fee" : "debit", ""));
                bank.flush();
                bank.commitTransaction();
                if (number != 4 && number != 19) continue;
                // The markers must be in the segment that the fillers close.
                int halves = 2 * (number + 1);
                Eventually.holds(
                        "the markers",
                        TieredTopic.PATIENCE,
                        () -> source.read("ledger").stream()
                                        .filter(line -> line.key().matches("credit|debit"))
                                        .count()
                                == halves);
                for (int i = 0; i < 2; i++)
                    filler.send(new ProducerRecord<>("ledger", number == 4 ? 1 : 0, "filler", LARGE))
                            .get();
            }
            node.run("mirror", "create", "bank", "--from", upstream.kafkaServer())
                    .succeeded();
            lost.awaitCopyOf(source, "ledger");
            int records = source.read("ledger").size();
            Eventually.holds(
                    "the copy of both partitions",
                    TieredTopic.PATIENCE,
                    () -> lost.read("ledger").size() == records);
            lost.admin
                    .incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "ledger"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("remote.storage.enable", "true"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            Eventually.holds(
                    "an upload of each partition",
                    TieredTopic.PATIENCE,
                    () -> objects("", ".log").size() == 2);
            awaitReports();
            node.kill9();
        }
        try (RunningNode node = start("new");
                MirroredCluster restored = new MirroredCluster(node.kafkaServer(), Map.of())) {
            assertThat(node.run("restore", "--from-store").succeeded().out()).containsPattern("(?m)^ledger +0 .* 15$");

            assertThat(restored.read("ledger").stream()
                            .collect(Collectors.groupingBy(MirroredCluster.Line::key, Collectors.counting())))
                    .containsAllEntriesOf(Map.of("fee", 20L, "credit", 5L, "debit", 5L));
        }
    }

    /** Whether each partition's manifest names its last segment. The journal lists a segment before the manifest does. */
    private boolean manifestsAreCurrent() throws IOException {
        Map<Path, Long> lastBaseOffsets = new HashMap<>();
        for (Path segment : objects("", ".log"))
            lastBaseOffsets.put(
                    segment.getParent(),
                    Long.valueOf(segment.getFileName().toString().replaceFirst("-.*", "")));
        for (var last : lastBaseOffsets.entrySet())
            if (!Files.readString(Iterables.getLast(objects(last.getKey() + "/manifest-", ".json")))
                    .contains("\"baseOffset\" : " + last.getValue() + ",")) return false;
        return true;
    }

    /** Waits for the manifests of all uploads, and for the node's reports on them. */
    private void awaitReports() throws IOException {
        Eventually.holds("the manifests", TieredTopic.PATIENCE, this::manifestsAreCurrent);
        Eventually.holds("a report", TieredTopic.PATIENCE, () -> !objects("progress", ".report")
                .isEmpty());
        Path file = objects("progress", ".report").get(0);
        for (int report = 0; report < 3; report++) {
            var written = Files.getLastModifiedTime(file);
            Eventually.holds("the next report", TieredTopic.PATIENCE, () -> !Files.getLastModifiedTime(file)
                    .equals(written));
        }
    }

    @Test
    void nothingIsWrittenIntoTheMountPointOfAnUnmountedStore() throws IOException {
        ObjectStore store = new FolderStore(folder, "");
        SmallDisk disk = SmallDisk.at(folder, 1);
        try (disk) {
            store.put("cluster/claims/1", Content.of(new byte[0]));
            store.expect("cluster/claims/");
        }

        assertThatThrownBy(() -> store.put("cluster/topic/0.log", Content.of(new byte[1])))
                .hasMessageContaining("is its file system mounted?");
        assertThat(folder).isEmptyDirectory();
    }
}
