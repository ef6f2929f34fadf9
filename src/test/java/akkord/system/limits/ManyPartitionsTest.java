package akkord.system.limits;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.http.Http;
import akkord.system.monitor.Scrape;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Readers of a topic with many partitions fill the memory for their offsets. Both pools have 6 MiB. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("many partitions")
class ManyPartitionsTest {

    /** Fifteen streams leave too little of their pool for another, but enough for {@link #SESSIONS_MAX} persistent sessions. */
    private static final int PARTITIONS = 604;

    private static final int SESSIONS_MAX = 24;

    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int MQTT_PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();

    private static RunningNode node;
    private static Http http;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(
                folder.resolve("node"),
                "--mqtt-port=" + MQTT_PORT,
                "--stomp-port=" + STOMP_PORT,
                "-Dakkord.mqtt.in-flight-max=1",
                "-Dakkord.memory.heap-size-max=16MiB",
                "-Dakkord.shared-reader.inbox-size-max=1KiB");
        node.run("topic", "create", "mqtt", "--partitions", "" + PARTITIONS).succeeded();
        http = new Http(node.server());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void awaitEmptyPools() {
        Eventually.holds(
                "the memory is free", Http.PATIENCE, () -> held("assignments") + held("subscriber_offsets") == 0);
    }

    @Test
    void furtherReadersAreRefusedAndAStoredSessionIsKept() {
        MqttSocket.open(MQTT_PORT)
                .connect(client("away").persistent())
                .subscribe("away", 1)
                .disconnect();
        awaitEmptyPools();
        List<MqttSocket> sessions = new ArrayList<>();
        try (StompClient streams = StompClient.open(STOMP_PORT).connect();
                StompClient further = StompClient.open(STOMP_PORT).connect();
                MqttSocket device =
                        MqttSocket.open(MQTT_PORT).connect(client("device").persistent());
                MqttSocket returning = MqttSocket.open(MQTT_PORT)) {
            for (int id = 0; id < 15; id++)
                streams.call("SUBSCRIBE", "id:" + id, "destination:/log/mqtt", "x-stream-offset:next");

            assertThat(further.request("SUBSCRIBE", "", "id:0", "destination:/log/mqtt", "x-stream-offset:next")
                            .header("message"))
                    .contains("no memory");
            assertThat(http.get("/topics/mqtt/socket?from=end").text()).contains("no memory");
            for (int id = 0; id < SESSIONS_MAX; id++) {
                MqttSocket session = MqttSocket.open(MQTT_PORT)
                        .connect(client("session-" + id).persistent());
                sessions.add(session);
                assertThat(session.trySubscribe("$log/mqtt", 1, Bytes.of()).code())
                        .isEqualTo(QUOTA_EXCEEDED);
                assertThat(session.trySubscribe("lamp", 1, Bytes.of()).code()).isEqualTo(1);
            }
            assertThat(device.trySubscribe("lamp", 1, Bytes.of()).code()).isEqualTo(QUOTA_EXCEEDED);
            assertThat(returning.tryConnect(client("away").persistent()).code()).isEqualTo(QUOTA_EXCEEDED);
            device.publish("away", "kept");
        } finally {
            sessions.forEach(MqttSocket::close);
        }
        awaitEmptyPools();

        try (MqttSocket returned =
                MqttSocket.open(MQTT_PORT).connect(client("away").persistent())) {
            assertThat(returned.payloads(1)).containsExactly("kept");
        }
    }

    @Test
    void theSlowestSubscriberIsDisconnectedAndItsSessionMissesNothing() {
        try (MqttSocket slowest = MqttSocket.open(MQTT_PORT)
                        .connect(client("slow").persistent())
                        .subscribe("first/#", 1);
                StompClient others = StompClient.open(STOMP_PORT).connect()) {
            slowest.publish("first/unacknowledged", "fills the window").message();
            writeToEachPartition("first");
            Eventually.holds("it is behind", Http.PATIENCE, () -> held("subscriber_offsets") > 0);
            for (int id = 0; id < 220; id++)
                others.call("SUBSCRIBE", "id:" + id, "destination:/log/mqtt", "ack:client", "prefetch-count:1");

            writeToEachPartition("second");

            assertThat(slowest.response().code()).isEqualTo(QUOTA_EXCEEDED);
            assertThat(held("subscriber_offsets")).isLessThanOrEqualTo(6 << 20);
        }
        awaitEmptyPools();

        try (MqttSocket returned =
                MqttSocket.open(MQTT_PORT).connect(client("slow").persistent())) {
            assertThat(returned.payloads(1 + PARTITIONS))
                    .contains("fills the window")
                    .doesNotHaveDuplicates();
        }
    }

    private static void writeToEachPartition(String prefix) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.kafkaServer()),
                new StringSerializer(),
                new StringSerializer())) {
            IntStream.range(0, PARTITIONS)
                    .mapToObj(number ->
                            producer.send(new ProducerRecord<>("mqtt", number, prefix + "/" + number, "" + number)))
                    .toList()
                    .forEach(sent -> assertThat(sent).succeedsWithin(Http.PATIENCE));
        }
    }

    private static double held(String pool) {
        return Scrape.of(node).sum("akkord_memory_held_bytes{area=\"heap\",pool=\"" + pool + "\"}");
    }
}
