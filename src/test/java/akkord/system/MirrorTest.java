package akkord.system;

import static akkord.system.MirroredCluster.WITHIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.AlterMirrorRequest;
import akkord.protocol.grpc.v1.CreateMirrorRequest;
import akkord.protocol.grpc.v1.DeleteMirrorRequest;
import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.grpc.v1.MirrorPartition.State;
import akkord.protocol.grpc.v1.MirrorSource;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.PauseMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorRequest;
import akkord.protocol.grpc.v1.PromoteMirrorResponse;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.monitor.Browser;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors between two nodes of Akkord. Each test has its own mirror, whose name begins the names of its topics and groups. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MirrorTest {

    private static final String[] QUICK = {
        "-Dakkord.mirror.topics-interval=200ms",
        "-Dakkord.mirror.offsets-interval=100ms",
        "-Dakkord.mirror.schemas-interval=200ms",
        "-Dakkord.mirror.truncation-grace=100ms",
        "-Dakkord.mirror.quiet-before-promotion=100ms",
        "-Dakkord.mirror.retry-interval=100ms",
        "-Dakkord.mirror.response-size-max=800KiB"
    };

    private static final Map<String, String> QUICKLY_COMPACTED = Map.of(
            "cleanup.policy",
            "compact",
            "segment.ms",
            "1",
            "min.cleanable.dirty.ratio",
            "0",
            "delete.retention.ms",
            "1");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private RunningNode sourceNode;
    private RunningNode targetNode;
    private MirroredCluster source;
    private MirroredCluster target;
    private AkkordClient client;

    @BeforeAll
    void start() throws IOException {
        String[] tiered = Stream.concat(
                        Stream.of(QUICK),
                        Stream.of(
                                "-Dakkord.store.folder=" + Files.createDirectory(folder.resolve("store")),
                                "-Dakkord.store.check-interval=100ms",
                                "-Dbroker.log.cleaner.backoff.ms=100"))
                .toArray(String[]::new);
        sourceNode = RunningNode.of(1, folder.resolve("source"), tiered).begin();
        targetNode = RunningNode.of(1, folder.resolve("target"), QUICK).restart();
        sourceNode.awaitReady();
        source = new MirroredCluster(sourceNode.kafkaServer(), Map.of());
        target = new MirroredCluster(targetNode.kafkaServer(), Map.of());
        client = new AkkordClient(ServerAddress.parse(targetNode.server()), WITHIN);
    }

    @AfterEach
    void deleteMirrors() throws InterruptedException {
        for (MirrorSummary mirror : client.call(MirrorsMethods.LIST, ListMirrorsRequest.getDefaultInstance())
                .getMirrorsList())
            client.call(
                    MirrorsMethods.DELETE,
                    DeleteMirrorRequest.newBuilder()
                            .setName(mirror.getName())
                            .setDeleteTopics(true)
                            .build());
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable open : Arrays.asList(client, source, target, sourceNode, targetNode))
            if (open != null) open.close();
    }

    private CreateMirrorRequest.Builder request(String name) {
        return CreateMirrorRequest.newBuilder()
                .setName(name)
                .setTopics(name + ".*")
                .setGroups(name + ".*")
                .setSource(MirrorSource.newBuilder().setServers(source.servers));
    }

    /** Creates a topic of that name with the values, and its mirror, and waits for the copy. */
    private void mirror(String name, String... values) throws Exception {
        source.create(name, 1, 1, Map.of());
        source.write(name, values);
        client.call(MirrorsMethods.CREATE, request(name).build());
        target.awaitCopyOf(source, name);
    }

    private MirrorDescription describe(String name) throws InterruptedException {
        return client.call(
                MirrorsMethods.DESCRIBE,
                DescribeMirrorRequest.newBuilder().setName(name).build());
    }

    /** Returns the first partition of the mirror that has the state. */
    private MirrorPartition awaitState(String name, State state) {
        AtomicReference<MirrorPartition> found = new AtomicReference<>();
        Eventually.holds(name + " to be " + state, WITHIN, () -> {
            describe(name).getPartitionsList().stream()
                    .filter(one -> one.getState() == state)
                    .findFirst()
                    .ifPresent(found::set);
            return found.get() != null;
        });
        return found.get();
    }

    private void awaitLogged(String part) {
        Eventually.holds("the target to log: " + part, WITHIN, () -> targetNode.timesLogged(part) > 0);
    }

    /** Repeats a planned promotion until it is complete, and returns the response of the attempt that checked the source. */
    private PromoteMirrorResponse promote(String name) {
        AtomicReference<PromoteMirrorResponse> checked = new AtomicReference<>();
        Eventually.holds("the promotion of " + name, WITHIN, () -> {
            PromoteMirrorResponse response = client.call(
                    MirrorsMethods.PROMOTE,
                    PromoteMirrorRequest.newBuilder().setName(name).build());
            if (response.getIsChecked()) checked.set(response);
            if (response.getWaitingFor().isEmpty()) return true;
            throw new IllegalStateException("it waits for " + response.getWaitingFor());
        });
        return checked.get();
    }

    private void pause(String name) throws InterruptedException {
        client.call(
                MirrorsMethods.PAUSE,
                PauseMirrorRequest.newBuilder().setName(name).build());
        Eventually.holds(name + " to be paused", WITHIN, () -> describe(name).getPartitionsList().stream()
                .allMatch(one -> one.getState() == State.STATE_PAUSED));
    }

    private void resume(String name, boolean discard) throws InterruptedException {
        client.call(
                MirrorsMethods.RESUME,
                ResumeMirrorRequest.newBuilder()
                        .setName(name)
                        .setDiscard(discard)
                        .build());
    }

    private void deleteAtSource(String topic, long below) throws Exception {
        source.admin
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(below)))
                .all()
                .get();
    }

    /** The first offsets of the source's batches that have a record or a marker. Consumers see no markers, so the files are read. */
    private Stream<Long> storedAtSource(String topic) throws IOException {
        List<Long> offsets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sourceNode.data())) {
            for (Path file : files.toList()) {
                if (!file.toString().contains(topic + "-0") || !file.toString().endsWith(".log")) continue;
                for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                        .batches()) if (batch.countOrNull() > 0) offsets.add(batch.baseOffset());
            }
        }
        if (offsets.isEmpty()) throw new IOException("no batch of " + topic + " was found");
        return offsets.stream();
    }

    private KafkaProducer<String, String> openTransaction(String topic, String value) {
        KafkaProducer<String, String> producer =
                source.producer(Map.of("transactional.id", topic + value, "transaction.timeout.ms", "600000"));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, value, value));
        producer.flush();
        return producer;
    }

    @Test
    void topicsPartitionsSettingsAndDeletedRecordsFollow() throws Exception {
        mirror("follow", "a", "b", "c");
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "follow");

        source.create("follow-later", 2, 1, Map.of("cleanup.policy", "compact"));
        source.admin
                .createPartitions(Map.of("follow", NewPartitions.increaseTo(3)))
                .all()
                .get();
        source.admin
                .incrementalAlterConfigs(Map.of(
                        topic,
                        List.of(new AlterConfigOp(
                                new ConfigEntry("retention.ms", "12345678"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        deleteAtSource("follow", 2);

        target.awaitTopic("follow-later", 2);
        target.awaitTopic("follow", 3);
        Eventually.holds("the setting to follow", WITHIN, () -> target.admin
                .describeConfigs(List.of(topic))
                .all()
                .get()
                .get(topic)
                .get("retention.ms")
                .value()
                .equals("12345678"));
        Eventually.holds("the deletion to follow", WITHIN, () -> target.offset("follow", OffsetSpec.earliest()) == 2);
        assertThat(target.read("follow")).isEqualTo(source.read("follow")).hasSize(1);
        assertThat(targetNode.run("mirror", "list").succeeded().out()).containsPattern("follow +running +\\S+ +2 +5 ");
    }

    @Test
    void aMirroredTopicRefusesRecordsAndPartitionsWithTheReason() throws Exception {
        mirror("closed", "a");

        assertThatThrownBy(() -> target.write("closed", "b")).hasMessageContaining("read-only, because mirror closed");
        targetNode
                .run("b\n".getBytes(StandardCharsets.UTF_8), "produce", "closed")
                .refused("read-only");
        assertThatThrownBy(() -> target.admin
                        .createPartitions(Map.of("closed", NewPartitions.increaseTo(2)))
                        .all()
                        .get())
                .hasMessageContaining("from its source");
        assertThatThrownBy(() -> client.call(
                        MirrorsMethods.DELETE,
                        DeleteMirrorRequest.newBuilder().setName("closed").build()))
                .hasMessageContaining("still copies topic closed");
        assertThat(target.values("closed")).containsExactly("a");
    }

    @Test
    void offsetsFollowWithTheMirrorsEpochUpToTheCopiedEndUnlessTheGroupReadsHere() throws Exception {
        mirror("offsets", "a", "b", "c");
        target.commit("offsets-here", "offsets", new OffsetAndMetadata(1));

        source.commit("offsets-here", "offsets", new OffsetAndMetadata(2));
        source.commit("offsets-moving", "offsets", new OffsetAndMetadata(2, Optional.of(41), "note"));
        source.commit("offsets-ahead", "offsets", new OffsetAndMetadata(1000));

        target.awaitCommitted("offsets-moving", "offsets", 2);
        target.awaitCommitted("offsets-ahead", "offsets", 3);
        OffsetAndMetadata copied = target.committed("offsets-moving", "offsets");
        assertThat(copied.metadata()).isEqualTo("note");
        assertThat(copied.leaderEpoch()).as("the mirror's own leader epoch").isPresent();
        Eventually.holds(
                "a note",
                WITHIN,
                () -> describe("offsets").getNotesList().toString().contains("offsets-here keeps its own"));
        assertThat(target.committed("offsets-here", "offsets").offset()).isOne();

        target.admin
                .deleteConsumerGroups(List.of("offsets-here", "offsets-moving"))
                .all()
                .get();
        target.awaitCommitted("offsets-here", "offsets", 2);
        target.awaitCommitted("offsets-moving", "offsets", 2);
    }

    @Test
    void aPlannedPromotionWaitsForAnOpenTransaction() throws Exception {
        mirror("planned", "a");
        try (KafkaProducer<String, String> producer = openTransaction("planned", "b")) {
            PromoteMirrorRequest promote =
                    PromoteMirrorRequest.newBuilder().setName("planned").build();
            Eventually.holds("the promotion to wait", WITHIN, () -> client.call(MirrorsMethods.PROMOTE, promote)
                    .getWaitingFor()
                    .contains("open transactions"));
            producer.commitTransaction();
        }
        source.commit("planned", "planned", new OffsetAndMetadata(2));

        assertThat(targetNode.run("mirror", "promote", "planned").succeeded().out())
                .contains("Nothing is missing", "1 group");

        assertThat(target.committed("planned", "planned").offset()).isEqualTo(2);
        target.write("planned", "c");
        assertThat(target.values("planned")).containsExactly("a", "b", "c");
    }

    @Test
    void afterAForcedPromotionTheWayBackStopsAtTheDifferenceAndThenReplacesOnlyThat() throws Exception {
        mirror("forced", "a", "b");
        try (KafkaProducer<String, String> producer = openTransaction("forced", "open")) {
            target.awaitCopyOf(source, "forced");
            targetNode.run("mirror", "promote", "forced", "--force").succeeded();
            producer.commitTransaction();
        }
        source.write("forced", "lost");
        target.write("forced", "new", "newer");
        assertThat(target.values("forced")).containsExactly("a", "b", "new", "newer");
        targetNode.run("mirror", "verify", "forced").refused("1 of 1 partition");

        sourceNode
                .run("mirror", "create", "back", "--from", target.servers, "--topics", "forced", "--existing-topics")
                .succeeded();
        Eventually.holds(
                "the divergence to be reported",
                WITHIN,
                () -> sourceNode.timesLogged("records here from offset 3 on are not the source's") > 0);
        assertThat(source.values("forced")).containsExactly("a", "b", "open", "lost");
        sourceNode.run("mirror", "resume", "back", "--discard").succeeded();

        source.awaitCopyOf(target, "forced");
        assertThat(source.read("forced")).isEqualTo(target.read("forced"));
        Eventually.holds(
                "the cut to be reported", WITHIN, () -> sourceNode.timesLogged("cut back from offset 5 to 3") > 0);
        sourceNode.run("mirror", "delete", "back", "--delete-topics").succeeded();
    }

    @Test
    void afterAForcedPromotionACompactedTopicThatCannotBeComparedStopsUntilItIsCopiedAnew() throws Exception {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");
        target.create("sifted", 1, 1, compacted);
        target.write("sifted", "lost");
        source.create("sifted", 1, 1, compacted);
        Eventually.holds("the source to compact its first record away", WITHIN, () -> {
            source.write("sifted", "hot");
            return source.read("sifted").get(0).offset() > 0;
        });

        client.call(
                MirrorsMethods.CREATE, request("sifted").setExistingTopics(true).build());

        assertThat(awaitState("sifted", State.STATE_STOPPED).getProblem()).startsWith("unconfirmed");
        Eventually.holds("the stop to be stored", WITHIN, () -> targetNode.timesLogged("unconfirmed: ") > 0);
        targetNode.run("mirror", "resume", "sifted", "--discard").succeeded();
        target.awaitCopyOf(source, "sifted");
        assertThat(target.values("sifted")).containsOnly("hot");
    }

    @Test
    void aPartitionThatTheSourcesRetentionOvertakesStopsUntilItMaySkip() throws Exception {
        mirror("overtaken", "a");
        pause("overtaken");
        source.write("overtaken", "b", "c", "d");
        Eventually.holds(
                "the lag to show",
                WITHIN,
                () -> describe("overtaken").getSummary().getLagRecords() == 3);
        deleteAtSource("overtaken", 3);

        resume("overtaken", false);
        Eventually.holds(
                "the stop to be stored",
                WITHIN,
                () -> targetNode.timesLogged("overtaken-0 is not mirrored any more") > 0);
        assertThat(awaitState("overtaken", State.STATE_STOPPED).getProblem())
                .contains("deleted the records from offset 1");
        assertThat(target.values("overtaken")).containsExactly("a");

        resume("overtaken", true);
        target.awaitCopyOf(source, "overtaken");
        source.write("overtaken", "e");
        target.awaitCopyOf(source, "overtaken");
        assertThat(target.read("overtaken")).isEqualTo(source.read("overtaken")).hasSize(2);
    }

    @Test
    void aMirrorThatMaySkipLostRecordsContinuesAndReportsThem() throws Exception {
        source.create("skipping", 1, 1, Map.of());
        source.write("skipping", "a");
        targetNode
                .run(
                        "mirror",
                        "create",
                        "skipping",
                        "--from",
                        source.servers,
                        "--topics=skipping",
                        "--skip-lost-records")
                .succeeded();
        target.awaitCopyOf(source, "skipping");
        pause("skipping");
        source.write("skipping", "b", "c", "d");
        deleteAtSource("skipping", 3);

        resume("skipping", false);

        target.awaitCopyOf(source, "skipping");
        assertThat(target.read("skipping")).isEqualTo(source.read("skipping")).hasSize(1);
        awaitLogged("skipping-0 skips the offsets from 1 below 3");
    }

    @Test
    void aCompactedMirrorThatHasMissedAMarkerOrATombstoneStopsUntilItIsCopiedAnew() throws Exception {
        List<String> topics = List.of("lagging-harmless", "lagging-marker", "lagging-tombstone");
        for (String topic : topics) {
            source.create(topic, 1, 1, QUICKLY_COMPACTED);
            source.write(topic, "kept", "hot");
        }
        try (KafkaProducer<String, String> producer = openTransaction("lagging-marker", "aborted")) {
            client.call(MirrorsMethods.CREATE, request("lagging").build());
            for (String topic : topics) target.awaitCopyOf(source, topic);
            pause("lagging");
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("lagging-marker", "hot", "committed"));
            producer.flush();
            producer.commitTransaction();
        }
        try (KafkaProducer<String, String> producer = source.producer(Map.of())) {
            producer.send(new ProducerRecord<>("lagging-tombstone", "kept", null))
                    .get();
            Eventually.holds("the source to compact the marker and the tombstone away", WITHIN, () -> {
                for (String topic : topics)
                    producer.send(new ProducerRecord<>(topic, "hot", "later")).get();
                return storedAtSource("lagging-harmless").noneMatch(offset -> offset == 1 || offset == 2)
                        && storedAtSource("lagging-marker").noneMatch(offset -> offset >= 1 && offset <= 4)
                        && storedAtSource("lagging-tombstone").noneMatch(offset -> offset == 1 || offset == 2);
            });
        }

        resume("lagging", false);

        awaitLogged(
                "lagging-marker-0 is not mirrored any more: the source has compacted away the end of the transaction at offset 2");
        awaitLogged("lagging-tombstone-0 is not mirrored any more: outdated: the key at offset 0");
        assertThat(target.values("lagging-marker")).doesNotContain("aborted");
        resume("lagging", true);
        assertThat(promote("lagging").getIsComplete()).isTrue();
        assertThat(target.values("lagging-marker")).containsOnly("kept", "later");
        assertThat(target.values("lagging-tombstone")).containsOnly("later");
        assertThat(target.values("lagging-harmless")).contains("kept", "later");
        assertThat(targetNode.timesLogged("lagging-harmless-0 is not mirrored")).isZero();
    }

    @Test
    void aTopicThatTheSourceHasDeletedIsPromotedWithItsRecords() throws Exception {
        source.create("deleted-not", 1, 1, Map.of());
        mirror("deleted", "a");
        source.admin.deleteTopics(List.of("deleted")).all().get();
        Eventually.holds(
                "the source to forget the topic",
                WITHIN,
                () -> !source.admin.listTopics().names().get().contains("deleted"));

        PromoteMirrorResponse promoted = promote("deleted");

        assertThat(promoted.getNotesList()).anyMatch(note -> note.contains("topic deleted is deleted at the source"));
        target.write("deleted", "b");
        assertThat(target.values("deleted")).containsExactly("a", "b");
    }

    @Test
    void aBackupSaysThatMirroredTransactionsMayNotBeWhole() throws Exception {
        mirror("backed-up", "a");
        try (KafkaProducer<String, String> producer = openTransaction("backed-up", "b")) {
            producer.commitTransaction();
        }
        Eventually.holds("the commit to be copied", WITHIN, () -> target.values("backed-up")
                .contains("b"));

        assertThat(targetNode
                        .run("backup", folder.resolve("backup").toString(), "--topic=backed-up")
                        .succeeded()
                        .err())
                .contains("mirror backed-up copies each partition by itself");
    }

    @Test
    void aTopicThatTheSourceHasRecreatedStopsUntilItIsDeletedHere() throws Exception {
        mirror("recreated", "a");

        source.admin.deleteTopics(List.of("recreated")).all().get();
        source.create("recreated", 1, 1, Map.of());
        source.write("recreated", "x", "y");

        assertThat(awaitState("recreated", State.STATE_STOPPED).getProblem()).contains("created another of its name");
        assertThat(target.values("recreated")).containsExactly("a");
        target.admin.deleteTopics(List.of("recreated")).all().get();
        Eventually.holds("the new topic to be copied", WITHIN, () -> describe("recreated").getPartitionsList().stream()
                .anyMatch(partition -> partition.getEndOffset() == 2));
        assertThat(target.values("recreated")).containsExactly("x", "y");
    }

    @Test
    void aForcedPromotionOfACopyThatLagsFails() throws Exception {
        source.create("throttled", 1, 1, Map.of());
        source.write("throttled", "a", "b", "c");
        client.call(
                MirrorsMethods.CREATE,
                request("throttled").setMaxBytesPerSecond(1).build());
        Eventually.holds(
                "the first batch",
                WITHIN,
                () -> describe("throttled").getPartitions(0).getEndOffset() > 0);

        targetNode.run("mirror", "promote", "throttled", "--force").refused("may have data that is missing here");

        target.write("throttled", "promoted all the same");
    }

    @Test
    void aForcedPromotionNamesAStoppedPartitionAndFails() throws Exception {
        mirror("replaced", "a");
        source.admin.deleteTopics(List.of("replaced")).all().get();
        source.create("replaced", 1, 1, Map.of());
        source.write("replaced", "x");
        awaitState("replaced", State.STATE_STOPPED);

        var ran = targetNode.run("mirror", "promote", "replaced", "--force");

        ran.refused("may have data that is missing here");
        assertThat(ran.out()).contains("replaced-0", "created another of its name");
        target.write("replaced", "b");
    }

    @Test
    void aBatchThatIsTooLargeStopsOnlyItsPartition() throws Exception {
        source.create("large-neighbour", 1, 1, Map.of());
        mirror("large", "a");
        byte[] noise = new byte[700_000];
        new Random(1).nextBytes(noise);

        try (KafkaProducer<String, String> producer = source.producer(Map.of())) {
            producer.send(new ProducerRecord<>("large", Base64.getEncoder().encodeToString(noise)))
                    .get();
        }
        source.write("large-neighbour", "x", "y");

        assertThat(awaitState("large", State.STATE_STOPPED).getProblem()).contains("offset 1", "too large");
        target.awaitCopyOf(source, "large-neighbour");
    }

    @Test
    void theRateIsLimitedUntilTheLimitIsLifted() throws Exception {
        source.create("slow", 1, 1, Map.of());
        source.write("slow", "a", "b", "c");
        client.call(
                MirrorsMethods.CREATE, request("slow").setMaxBytesPerSecond(1).build());

        Eventually.holds(
                "the first batch",
                WITHIN,
                () -> describe("slow").getPartitions(0).getEndOffset() > 0);
        assertThat(describe("slow").getSummary().getLagRecords()).isPositive();

        client.call(
                MirrorsMethods.ALTER,
                AlterMirrorRequest.newBuilder()
                        .setName("slow")
                        .setMaxBytesPerSecond(0)
                        .build());
        target.awaitCopyOf(source, "slow");
    }

    @Test
    void aCopyDeletesOnlyWhatItsSourceHasDeleted() throws Exception {
        mirror("kept", "a", "b", "c");

        assertThatThrownBy(() -> target.admin
                        .deleteRecords(Map.of(new TopicPartition("kept", 0), RecordsToDelete.beforeOffset(2)))
                        .all()
                        .get())
                .hasCauseInstanceOf(PolicyViolationException.class);

        assertThat(target.values("kept")).containsExactly("a", "b", "c");
    }

    @Test
    void verifyAndPromoteNameOlderRecordsThatOnlyTheSourceHas() throws Exception {
        mirror("older", "a", "b", "c");
        promote("older");
        deleteAtSource("older", 2);

        sourceNode
                .run("mirror", "create", "older", "--from", target.servers, "--topics", "older", "--existing-topics")
                .succeeded();

        var verified = sourceNode.run("mirror", "verify", "older");
        verified.refused("1 of 1 partition");
        assertThat(verified.out()).contains("the offsets from 0 to 1 are only at the source");
        var promoted = sourceNode.run("mirror", "promote", "older");
        promoted.refused("missing here");
        assertThat(promoted.out()).contains("from 0 to 1 of older-0").doesNotContain("Nothing is missing");
        sourceNode.run("mirror", "delete", "older").succeeded();
    }

    @Test
    void aTopicWithTwoUnderscoresIsCopiedIfThePatternNamesIt() throws Exception {
        source.create("__named", 1, 1, Map.of());
        source.write("__named", "a");

        client.call(MirrorsMethods.CREATE, request("named").setTopics("__named").build());

        target.awaitCopyOf(source, "__named");
        assertThat(target.values("__named")).containsExactly("a");
    }

    @Test
    void theWayBackReplacesDivergedRecordsThatAreInTheStoreAndKeepsAllWhenTheSourceCompacts() throws Exception {
        source.create(
                "cold",
                1,
                1,
                Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "0"));
        writeLarge("cold", 25);
        client.call(MirrorsMethods.CREATE, request("cold").build());
        target.awaitCopyOf(source, "cold");
        targetNode.run("mirror", "promote", "cold", "--force").succeeded();
        writeLarge("cold", 30);
        target.write("cold", "new");
        Eventually.holds(
                "lost records to leave the disk", WITHIN, () -> source.offset("cold", OffsetSpec.earliestLocal()) > 30);

        sourceNode
                .run("mirror", "create", "cold", "--from", target.servers, "--topics", "cold", "--existing-topics")
                .succeeded();
        Eventually.holds(
                "the divergence", WITHIN, () -> sourceNode.timesLogged("from offset 25 on are not the source's") > 0);
        sourceNode.run("mirror", "resume", "cold", "--discard").succeeded();

        source.awaitCopyOf(target, "cold");
        assertThat(source.read("cold").equals(target.read("cold"))).isTrue();
        assertThat(sourceNode.timesLogged("cut back from offset 55 to 0"))
                .as("the common segments stay")
                .isZero();

        targetNode
                .run("topic", "alter", "cold", "--config", "cleanup.policy=compact")
                .succeeded();
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "cold");
        Eventually.holds("the copy to keep all records", WITHIN, () -> source.admin
                .describeConfigs(List.of(topic))
                .all()
                .get()
                .get(topic)
                .get("retention.ms")
                .value()
                .equals("-1"));
        sourceNode.run("mirror", "delete", "cold", "--delete-topics").succeeded();
    }

    private void writeLarge(String topic, int count) {
        try (KafkaProducer<String, String> producer = source.producer(Map.of())) {
            for (int number = 0; number < count; number++)
                producer.send(new ProducerRecord<>(topic, "key", number + "x".repeat(100_000)));
        }
    }

    @Test
    void aTieredSourceIsCopiedFromItsFirstRemoteRecord() throws Exception {
        source.create(
                "tiered",
                1,
                1,
                Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "0"));
        try (KafkaProducer<String, String> producer = source.producer(Map.of())) {
            for (int number = 0; number < 30; number++)
                producer.send(new ProducerRecord<>("tiered", number + "x".repeat(100_000)));
        }
        Eventually.holds(
                "records to leave the disk", WITHIN, () -> source.offset("tiered", OffsetSpec.earliestLocal()) > 0);

        client.call(MirrorsMethods.CREATE, request("tiered").build());

        target.awaitCopyOf(source, "tiered");
        assertThat(targetNode.run("mirror", "verify", "tiered").succeeded().out())
                .contains("No difference: 30 records");
    }

    @Test
    @Tag("faults")
    void theMetricsAndTheConsoleShowAMirror() throws Exception {
        mirror("shown", "a", "b");

        Eventually.holds("the metrics", WITHIN, () -> {
            try (InputStream scrape = URI.create("http://" + targetNode.server() + "/metrics")
                    .toURL()
                    .openStream()) {
                return new String(scrape.readAllBytes(), StandardCharsets.UTF_8)
                        .contains("akkord_mirror_lag_records{mirror=\"shown\",topic=\"shown\"} 0");
            }
        });
        Browser.runs("mirrors.test.js", targetNode, Map.of());
    }

    @Test
    void schemasFollowWithTheirIds() throws Exception {
        Path schema = Files.writeString(
                folder.resolve("order.avsc"), "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[]}");
        client.call(
                MirrorsMethods.CREATE,
                request("schemas")
                        .setSchemaRegistry("http://" + sourceNode.server())
                        .build());

        sourceNode.run("schema", "register", "orders-value", schema.toString()).succeeded();

        Eventually.holds(
                "the schema to follow",
                WITHIN,
                () -> targetNode.run("schema", "get", "orders-value").out().contains("Order"));
    }

    @Test
    void aMirrorThatCannotWorkIsRefusedWithTheCauseAndNothingChanges() throws Exception {
        source.create("refused-new", 1, 1, Map.of());
        source.create("refused-taken", 1, 1, Map.of());
        target.create("refused-taken", 1, 1, Map.of());
        MirrorSource.Builder login = MirrorSource.newBuilder()
                .setServers(source.servers)
                .putProperties("security.protocol", "SASL_PLAINTEXT")
                .putProperties("sasl.mechanism", "PLAIN");

        assertRefused(request("refused"), "topic refused-taken exists here already");
        assertRefused(
                request("refused").setSource(MirrorSource.newBuilder().setServers("127.0.0.1:" + Ports.free())),
                "is unreachable");
        assertRefused(
                request("refused").setSource(MirrorSource.newBuilder().setServers(target.servers)),
                "this very cluster");
        assertRefused(request("refused").setSource(MirrorSource.newBuilder().setServers("nonsense")), "HOST:PORT");
        assertRefused(request("refused").setTopics("("), "no regular expression");
        assertRefused(
                request("refused").setSource(login.putProperties("sasl.jaas.config", "some.Class required hunter2;")),
                "must be like");
        assertRefused(
                request("refused").setSource(login.putProperties("ssl.keystore.location", "hunter2")), "does not take");

        assertThat(client.call(MirrorsMethods.LIST, ListMirrorsRequest.getDefaultInstance())
                        .getMirrorsList())
                .isEmpty();
        assertThat(target.admin.listTopics().names().get()).doesNotContain("refused-new");
    }

    private void assertRefused(CreateMirrorRequest.Builder request, String cause) {
        assertThatThrownBy(() -> client.call(MirrorsMethods.CREATE, request.build()))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }
}
