package akkord.system;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.call.CallKind;
import akkord.protocol.door.kafka.peer.KafkaCallLinks;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.NextRecordsRequest;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.net.Transport;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.system.mqtt.MqttSocket;
import akkord.system.mqtt.Packet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Subscribers at each of three nodes, so that two of them get each partition's records by short calls, or by gRPC if those are declined. */
@Tag("faults")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemoteSubscribersTest {

    private static final int NODES = 3;
    private static final Duration WITHIN = Duration.ofMinutes(2);

    private final int firstPort = Ports.freeInARow(NODES);
    private RunningCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = RunningCluster.withPorts("--mqtt-port", folder, NODES, firstPort);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void everyNodeDeliversBacklogsAndCompressedAndLargeBatchesInOrder() {
        try (MqttSocket first = connect(1, "s1").subscribe("data/#", 0);
                MqttSocket second = connect(2, "s2").subscribe("data/#", 0);
                MqttSocket third = connect(3, "s3").subscribe("data/#", 0)) {
            List<String> sent = new ArrayList<>();
            sent.addAll(produce("none", "small", 1, 10));
            sent.addAll(produce("gzip", "compressed", 50, 1000));
            sent.addAll(produce("none", "large", 2, 700_000));
            sent.addAll(produce("none", "backlog", 2000, 1000));
            for (MqttSocket subscriber : List.of(first, second, third))
                assertThat(subscriber.payloads(sent.size()).equals(sent))
                        .as("gets what was sent")
                        .isTrue();

            for (int node = 1; node <= NODES; node++)
                try (MqttSocket publisher = connect(node, "publisher")) {
                    List<String> published = List.of("before", "x".repeat(400_000), "after");
                    published.forEach(payload -> publisher.publish("data/value", payload, 1, false));
                    for (MqttSocket subscriber : List.of(first, second, third))
                        assertThat(subscriber.payloads(3).equals(published))
                                .as("gets what was published")
                                .isTrue();
                }
        }
    }

    /** Between two calls of a reader, its topic may have been deleted and created again. */
    @Test
    void aLeaderGivesNoRecordsToTheReaderOfAFormerTopicOfThatName() throws Exception {
        cluster.node(1).run("topic", "create", "again", "--partitions=1").succeeded();
        TopicDescription topic;
        try (KafkaProducer<String, String> producer = producer("none");
                Admin admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.node(1).kafkaServer()))) {
            producer.send(new ProducerRecord<>("again", "of the new topic")).get();
            topic = admin.describeTopics(List.of("again")).allTopicNames().get().get("again");
        }
        Node leader = topic.partitions().get(0).leader();

        PartitionRecords present = nextRecords(leader, topic.topicId());
        PartitionRecords former = nextRecords(leader, Uuid.randomUuid());

        assertThat(present.getRecords(0).getValue().toStringUtf8()).isEqualTo("of the new topic");
        assertThat(former.getRecordsList()).isEmpty();
        assertThat(former.getError().getMessage()).contains("was deleted and made anew");
    }

    /** Asks in the name of another node, which a cluster without a secret cannot check. */
    private static PartitionRecords nextRecords(Node leader, Uuid topic) throws Exception {
        byte[] request = NextRecordsRequest.newBuilder()
                .setTopicId(topic.toString())
                .setFetch(FetchRequest.newBuilder()
                        .addPartitions(PartitionFetch.newBuilder()
                                .setTopic("again")
                                .setStart(Start.newBuilder().setOffset(0))))
                .build()
                .toByteArray();
        NodeImage node = new NodeImage(leader.id(), "", leader.host(), leader.port(), 0, 0, null, "", NodeStatus.UP);
        KafkaCallLinks links = new KafkaCallLinks(
                new KafkaCallLinks.Settings(Transport.NIO, 1, WITHIN), leader.id() % NODES + 1, ListenerSecurity.OPEN);
        try {
            AtomicReference<Optional<byte[]>> response = new AtomicReference<>(Optional.empty());
            Eventually.holds("the leader takes the call", WITHIN, () -> {
                response.set(
                        links.call(node, CallKind.NEXT_RECORDS, request, WITHIN).get());
                return response.get().isPresent();
            });
            return PartitionRecords.parseFrom(response.get().orElseThrow());
        } finally {
            links.close();
        }
    }

    private List<String> produce(String compression, String name, int count, int bytes) {
        List<String> values = IntStream.range(0, count)
                .mapToObj(number -> name + number + "x".repeat(bytes))
                .toList();
        try (KafkaProducer<String, String> producer = producer(compression)) {
            values.forEach(value -> producer.send(new ProducerRecord<>("mqtt", 0, "data/" + name, value)));
        }
        return values;
    }

    private KafkaProducer<String, String> producer(String compression) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.node(1).kafkaServer(), "compression.type", compression),
                new StringSerializer(),
                new StringSerializer());
    }

    /** A node refuses connections while the cluster creates MQTT's topics. */
    private MqttSocket connect(int node, String clientId) {
        AtomicReference<MqttSocket> socket = new AtomicReference<>();
        Eventually.holds("node " + node + " accepts a client", WITHIN, () -> {
            socket.set(MqttSocket.open(firstPort + node - 1));
            Packet ack = socket.get().tryConnect(client(clientId));
            return ack.type == Packet.CONNACK && ack.code() == 0;
        });
        return socket.get();
    }
}
