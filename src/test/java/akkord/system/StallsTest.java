package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.kafka.Debian;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Cases in which a client of three nodes could wait for ever or get no result. The cluster removes no node here, so a removal ends no wait. */
@Tag("faults")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StallsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int NODES = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static Lan lan;
    private static RunningCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        lan = Lan.of(NODES);
        cluster = RunningCluster.on(
                lan,
                folder,
                NODES,
                "-Dakka.cluster.split-brain-resolver.stable-after=1h",
                "-Dakkord.cluster.cut-link-patience=1h",
                "-Dakkord.partition.reopen-interval=1s",
                "-Dakkord.disk-timeout=10s",
                "-Dbroker.offset.metadata.max.bytes=32000");
        admin = Admin.create(Map.of("bootstrap.servers", cluster.node(1).kafkaServer()));
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close(Duration.ZERO);
        if (cluster != null) cluster.close();
        if (lan != null) lan.close();
    }

    @Test
    @Order(1)
    void offsetsWithHalfAMegabyteOfNotesAreSetAndDescribedAtEveryNode() throws Exception {
        int partitions = 20;
        admin.createTopics(List.of(new NewTopic("noted", partitions, (short) 1)))
                .all()
                .get();
        Random random = new Random(1);
        for (RunningNode node : cluster.others()) {
            SetGroupOffsetsRequest.Builder request =
                    SetGroupOffsetsRequest.newBuilder().setName("verbose");
            for (int partition = 0; partition < partitions; partition++) {
                byte[] note = new byte[21_000];
                random.nextBytes(note);
                request.addOffsets(NewGroupOffset.newBuilder()
                        .setTopic("noted")
                        .setPartition(partition)
                        .setMetadata(Base64.getEncoder().encodeToString(note)));
            }
            try (AkkordClient client = new AkkordClient(ServerAddress.parse(node.server()), PATIENCE)) {
                Eventually.holds(
                        "the offsets are set",
                        PATIENCE,
                        () -> client.call(GroupsMethods.SET_OFFSETS, request.build()) != null);
                List<GroupOffset> offsets = client.call(
                                GroupsMethods.DESCRIBE,
                                DescribeGroupRequest.newBuilder()
                                        .setName("verbose")
                                        .build())
                        .getOffsetsList();
                assertThat(offsets).hasSize(partitions).allMatch(offset -> offset.getMetadata()
                        .equals(request.getOffsets(offset.getPartition()).getMetadata()));
            }
        }
    }

    /** Each partition has one replica, so the coordinator's node lacks two of them. */
    @Test
    @Order(1)
    void theLagOfAShareGroupIsKnownForPartitionsOnOtherNodes() throws Exception {
        admin.createTopics(List.of(new NewTopic("spread", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))))
                .all()
                .get();
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (int partition = 0; partition < NODES; partition++) starts.put(new TopicPartition("spread", partition), 0L);
        for (TopicPartition partition : starts.keySet()) send(partition, "unread");
        admin.alterShareGroupOffsets("lagging", starts).all().get();
        assertThat(admin.listShareGroupOffsets(Map.of("lagging", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("lagging")
                        .get()
                        .values())
                .hasSize(NODES)
                .allSatisfy(offset -> assertThat(offset.lag()).contains(1L));
    }

    @Test
    @Order(2)
    void aConsumerLeavesALeaderThatIsCutOffFromTheOtherNodes() throws Exception {
        RunningNode leader = cluster.node(3);
        TopicPartition partition = create("read", List.of(3, 1, 2));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", leader.kafkaServer(), "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            send(partition, "before");
            awaitValue(consumer, "before");
            lan.isolate(leader.nodeId());
            send(partition, "after");
            awaitValue(consumer, "after");
        } finally {
            lan.heal();
        }
        RunningCluster.await("all nodes", () -> RunningCluster.upAt(cluster.node(1)) == NODES, leader);
    }

    /** A named pipe in place of the file that the folder's check writes blocks that check, as a hung disk does. */
    @Test
    @Order(3)
    void aNodeWhoseDiskHangsEndsAndTheOthersTakeOver() throws Exception {
        Debian.needs("coreutils", "/usr/bin/mkfifo");
        RunningNode hung = cluster.node(2);
        TopicPartition partition = create("written", List.of(2, 1, 3));
        String probe = hung.data().resolve("log").resolve(".probe").toString();
        Eventually.holds(
                "the pipe is made",
                PATIENCE,
                () -> new ProcessBuilder("/usr/bin/mkfifo", probe).start().waitFor() == 0);

        RunningCluster.await("the end of the node", () -> !hung.isAlive(), hung);
        assertThat(hung.awaitExitCode()).isEqualTo(1);
        RunningCluster.awaitTold(cluster.node(1), "of node 2 has not responded for 10 s");
        send(partition, "after");
    }

    private static TopicPartition create(String topic, List<Integer> replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))))
                .all()
                .get();
        return new TopicPartition(topic, 0);
    }

    private static void send(TopicPartition partition, String value) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.node(1).kafkaServer());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value))
                    .get();
        }
    }

    private static void awaitValue(KafkaConsumer<String, String> consumer, String value) {
        List<String> values = new ArrayList<>();
        Eventually.holds("the consumer gets " + value, PATIENCE, () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.contains(value);
        });
    }
}
