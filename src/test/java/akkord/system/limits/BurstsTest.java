package akkord.system.limits;

import static akkord.system.mqtt.MqttSocket.client;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.mqtt.Packet;
import akkord.system.stomp.StompClient;
import com.google.common.net.HostAndPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Clients write all that they have without waiting for a response. A node with the smallest heap stores all of it. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("mqtt")
class BurstsTest {

    private static final Duration WITHIN = Duration.ofMinutes(2);
    private static final int MQTT_PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();
    private static final int SMALL_BYTES = 200;
    private static final int LARGE_BYTES = 500_000;
    private static final Bytes DISCONNECT = Bytes.of(0xE0, 0);

    private static RunningNode node;
    private static Admin admin;

    private final List<AutoCloseable> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.startWithHeap(
                "128m",
                folder.resolve("node"),
                "--mqtt-port=" + MQTT_PORT,
                "--stomp-port=" + STOMP_PORT,
                // The threads of this test may get no processor for seconds.
                "-Dakkord.memory.stalled-after=1h");
        admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()));
        try (MqttSocket first = MqttSocket.open(MQTT_PORT)) {
            first.connect(client("")).publish("creates/the/topic", "");
        }
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) client.close();
        assertThat(node.logTail()).doesNotContain(" ERROR ", "OutOfMemory", "StackOverflow");
    }

    @Test
    void pipelinedHttpRequestsAreAllAnswered() throws Exception {
        int requests = 2_000;
        Socket socket = open(node.server());
        socket.getOutputStream()
                .write("GET /health/ready HTTP/1.1\r\nHost: localhost\r\n\r\n"
                        .repeat(requests)
                        .getBytes(ISO_8859_1));

        assertThat(new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1))
                        .lines()
                        .filter(line -> line.contains("HTTP/1.1 200"))
                        .limit(requests))
                .hasSize(requests);
    }

    @Test
    void kafkaProducersThatWantNoAcknowledgementMayCloseAtOnce() throws Exception {
        admin.createTopics(List.of(new NewTopic("unacknowledged", 1, (short) 1)))
                .all()
                .get();
        byte[] burst = repeated(produceWithoutAcknowledgement("unacknowledged"), 500);
        List<Socket> sockets = new ArrayList<>();
        for (int count = 0; count < 300; count++) sockets.add(open(node.kafkaServer()));

        writeAndEnd(sockets, burst);

        awaitRecords("unacknowledged", 500L * sockets.size());
    }

    @Test
    void smallMqttMessagesOfManyClientsAreAllStored() throws Exception {
        long before = records("mqtt");
        List<Socket> sockets = new ArrayList<>();
        for (int count = 0; count < 300; count++) {
            sockets.add(open("127.0.0.1:" + MQTT_PORT));
            new MqttSocket(sockets.get(count)).connect(client("").version3());
        }

        writeAndEnd(sockets, repeated(publish(SMALL_BYTES), 500));

        awaitRecords("mqtt", before + 500L * sockets.size());
    }

    @Test
    void largeMqttMessagesBeforeTheCloseOfTheirWebSocketsAreStoredAndNoWillIsPublished() throws Exception {
        MqttSocket watcher = MqttSocket.open(MQTT_PORT).connect(client("")).subscribe("wills", 1);
        clients.add(watcher);
        long before = records("mqtt");
        List<Socket> sockets = new ArrayList<>();
        for (int count = 0; count < 60; count++) sockets.add(connectOverWebSocket());

        Bytes burst = Bytes.of()
                .raw(repeated(binaryFrame(publish(LARGE_BYTES)), 3))
                .raw(binaryFrame(DISCONNECT.array()))
                .add(0x88, 0x80)
                .four(0);
        writeAndEnd(sockets, burst.array());

        awaitRecords("mqtt", before + 3L * sockets.size());
        assertThat(watcher.arrived()).isEmpty();
    }

    @Test
    void largeStompMessagesForAQueueThatIsStillToBeDeclaredAreAllStored() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        for (int count = 0; count < 300; count++) {
            sockets.add(open("127.0.0.1:" + STOMP_PORT));
            new StompClient(sockets.get(count)).connect();
        }

        String send = StompClient.frame("SEND", "x".repeat(LARGE_BYTES), "destination:/queue/undeclared");
        writeAndEnd(sockets, send.repeat(3).getBytes(ISO_8859_1));

        awaitRecords("undeclared", 3L * sockets.size());
    }

    private Socket open(String server) throws IOException {
        HostAndPort address = HostAndPort.fromString(server);
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.setSoTimeout((int) WITHIN.toMillis());
        clients.add(socket);
        return socket;
    }

    private Socket connectOverWebSocket() throws IOException {
        Socket socket = open(node.server());
        String upgrade = "GET /mqtt HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: mqtt\r\n\r\n";
        socket.getOutputStream().write(upgrade.getBytes(ISO_8859_1));
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) head.append((char) in.readNBytes(1)[0]);
        assertThat(head).startsWith("HTTP/1.1 101");
        Bytes connect = client("").version3().will("wills", "gone", 0).packet();
        socket.getOutputStream().write(binaryFrame(connect.array()));
        assertThat(in.readNBytes(6)).endsWith(Packet.CONNACK << 4, 2, 0, 0);
        return socket;
    }

    /** All sockets at once. */
    private static void writeAndEnd(List<Socket> sockets, byte[] bytes) throws Exception {
        List<Callable<Socket>> writers = new ArrayList<>();
        for (Socket socket : sockets)
            writers.add(() -> {
                socket.getOutputStream().write(bytes);
                socket.shutdownOutput();
                return socket;
            });
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Socket> writer : threads.invokeAll(writers, WITHIN.toSeconds(), TimeUnit.SECONDS)) writer.get();
        } finally {
            threads.shutdownNow();
        }
    }

    private static void awaitRecords(String topic, long count) throws Exception {
        Eventually.holds(count + " records are in " + topic, WITHIN, () -> records(topic) >= count);
        assertThat(records(topic)).isEqualTo(count);
    }

    private static long records(String topic) throws Exception {
        if (!admin.listTopics().names().get().contains(topic)) return 0;
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (var partition : admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()) ends.put(new TopicPartition(topic, partition.partition()), OffsetSpec.latest());
        return admin.listOffsets(ends).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }

    private static byte[] produceWithoutAcknowledgement(String topic) {
        short version = 9;
        TopicProduceData data = new TopicProduceData().setName(topic);
        data.partitionData()
                .add(new PartitionProduceData()
                        .setRecords(MemoryRecords.withRecords(
                                Compression.NONE,
                                new SimpleRecord(System.currentTimeMillis(), new byte[SMALL_BYTES]))));
        ProduceRequestData body = new ProduceRequestData().setAcks((short) 0).setTimeoutMs(60_000);
        body.topicData().add(data);
        ByteBuffer request = new ProduceRequest(body, version)
                .serializeWithHeader(new RequestHeader(ApiKeys.PRODUCE, version, "burst", 0));
        return ByteBuffer.allocate(Integer.BYTES + request.remaining())
                .putInt(request.remaining())
                .put(request)
                .array();
    }

    /** At QoS 0. */
    private static byte[] publish(int payloadBytes) {
        return Bytes.of().text("burst").raw(new byte[payloadBytes]).packet(0x30).array();
    }

    /** Its mask is zero. */
    private static byte[] binaryFrame(byte[] payload) {
        Bytes head = payload.length < 126
                ? Bytes.of(0x82, 0x80 | payload.length)
                : Bytes.of(0x82, 0xFF).four(0).four(payload.length);
        return head.four(0).raw(payload).array();
    }

    private static byte[] repeated(byte[] bytes, int times) {
        return new String(bytes, ISO_8859_1).repeat(times).getBytes(ISO_8859_1);
    }
}
