package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.mqtt.MqttSocket;
import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** MQTT's messages whose predecessors cannot be read. */
@Tag("faults")
class MqttOutageTest {

    private static final String SHORT_WAIT = "-Dakkord.shared-reader.order-wait-max=500ms";

    private final int port = Ports.freeInARow(3);

    @Test
    void aValueStopsWaitingForARecordThatTheLeaderDoesNotHave(@TempDir Path folder) throws Exception {
        try (RunningNode node =
                        RunningNode.start(folder, "--mqtt-port=" + port, SHORT_WAIT, "-Dbroker.num.partitions=17");
                MqttSocket dashboard = connect("dashboard").subscribe("lamp", 1);
                Admin admin = Admin.create(kafka(node));
                var producer = new KafkaProducer<>(kafka(node), new StringSerializer(), new StringSerializer())) {
            Uuid id = admin.describeTopics(List.of("mqtt"))
                    .allTopicNames()
                    .get()
                    .values()
                    .iterator()
                    .next()
                    .topicId();
            assertThat(producer.partitionsFor("mqtt"))
                    .as("ordered-topics-max caps num.partitions")
                    .hasSize(16);
            ProducerRecord<String, String> record = new ProducerRecord<>("mqtt", 0, "lamp", "on");
            for (String name : List.of("mqtt-qos", "mqtt-client-id", "mqtt-retain"))
                record.headers().add(name, "1".getBytes(UTF_8));
            record.headers().add("mqtt-after", (id + ":1:99,:2:e7").getBytes(UTF_8));
            producer.send(record).get();

            try (MqttSocket late = connect("late").subscribe("lamp", 1)) {
                assertThat(late.payloads(1)).containsExactly("on");
            }
            assertThat(dashboard.payloads(1)).containsExactly("on");
        }
    }

    @Test
    void aValueWaitsForAnOlderOneInAnOfflinePartitionWhileOtherTopicsGoOn(@TempDir Path folder) throws Exception {
        try (RunningCluster cluster = RunningCluster.withPorts(
                        List.of("--mqtt-port"),
                        folder,
                        3,
                        port,
                        SHORT_WAIT,
                        "-Dakkord.mqtt.ordered-partitions-max=16");
                MqttSocket device = connect("device");
                Admin admin = Admin.create(kafka(cluster.node(1)))) {
            RunningNode fragile = cluster.node(3);
            RunningCluster.await(
                    "MQTT's topics are replicated",
                    () -> fragile.run("cluster", "can-stop", "3").exitCode() == 0,
                    fragile);
            checkValuesFromAllNodes();
            admin.createTopics(List.of(
                            new NewTopic("former", Map.of(0, List.of(3))),
                            new NewTopic("large", Maps.toMap(ContiguousSet.closedOpen(0, 17), number -> List.of(3))),
                            new NewTopic("present", Map.of(0, List.of(1)))))
                    .all()
                    .get();
            cluster.node(1).run("mqtt", "route", "set", "plant/#", "former").succeeded();
            cluster.node(1).run("mqtt", "route", "set", "large/#", "large").succeeded();
            connect("dashboard").subscribe("#", 1).disconnect();
            device.publish("plant/valve", "old", 1, true);
            cluster.node(1).run("mqtt", "route", "set", "plant/#", "present").succeeded();
            device.publish("plant/valve", "new", 1, true).publish("home/bell", "ring");
            fragile.kill9();
            Eventually.holds(
                    "the other nodes serve all shards",
                    Duration.ofSeconds(120),
                    () -> cluster.node(1).run("mqtt", "clients").exitCode() == 0);

            try (MqttSocket dashboard = connect("dashboard")) {
                assertThat(dashboard.payloads(1)).containsExactly("ring");
                try (MqttSocket late = connect("late").subscribe("plant/#", 1)) {
                    fragile.restart();
                    assertThat(dashboard.payloads(2)).containsExactly("old", "new");
                    assertThat(late.payloads(1)).containsExactly("new");
                }
            }
            awaitKnownLeaders(device, cluster.node(1));
        }
    }

    /** Each value is sent when the one before it is acknowledged, through another node. */
    private void checkValuesFromAllNodes() {
        List<String> values = IntStream.range(0, 60).mapToObj(Integer::toString).toList();
        connect("away").subscribe("level", 1).disconnect();
        List<MqttSocket> devices = IntStream.range(0, 3)
                .mapToObj(node -> MqttSocket.open(port + node)
                        .connect(MqttSocket.client("gauge" + node).persistent()))
                .toList();
        for (int number = 0; number < values.size(); number++)
            devices.get(number % 3).publish("level", values.get(number), number % 10 == 0 ? 2 : 1, false);
        devices.forEach(MqttSocket::disconnect);
        try (MqttSocket away = connect("away")) {
            assertThat(away.payloads(values.size())).isEqualTo(values);
        }
    }

    /** In a large topic, a node learns of new leaders only by reading. Until then its messages name the ends of epochs. */
    private static void awaitKnownLeaders(MqttSocket device, RunningNode node) {
        try (var consumer = new KafkaConsumer<>(kafka(node), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, 17)
                    .mapToObj(number -> new TopicPartition("large", number))
                    .toList());
            consumer.seekToBeginning(List.of());
            Eventually.holds("a message names no end of an epoch", Duration.ofSeconds(60), () -> {
                device.publish("large/valve", "open", 1, true);
                return Streams.stream(consumer.poll(Duration.ofMillis(100))).anyMatch(record -> !new String(
                                record.headers().lastHeader("mqtt-after").value(), UTF_8)
                        .contains(":e"));
            });
        }
    }

    private static Map<String, Object> kafka(RunningNode node) {
        return Map.of("bootstrap.servers", node.kafkaServer());
    }

    private MqttSocket connect(String clientId) {
        return MqttSocket.open(port).connect(MqttSocket.client(clientId).persistent());
    }
}
