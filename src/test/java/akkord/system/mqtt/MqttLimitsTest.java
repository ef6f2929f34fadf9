package akkord.system.mqtt;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Ports;
import akkord.system.RunningNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients fill the limits of a node, and the other clients go on. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("mqtt")
class MqttLimitsTest {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int CLIENTS = 600;
    private static final int MESSAGE_BYTES = 500_000;

    private final int port = Ports.free();
    private final List<MqttSocket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() {
        sockets.forEach(MqttSocket::close);
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 320})
    void fullStoresRefuseOnlyWhatFillsThem(int heapMebibytes, @TempDir Path folder) throws Exception {
        long limit = ((heapMebibytes - 64L) << 20) / 8 * 5 / 16 * 3;
        try (RunningNode node = RunningNode.startWithHeap(
                heapMebibytes + "m",
                folder.resolve("node"),
                "--mqtt-port=" + port,
                "-Dakkord.mqtt.sessions-size-max=" + limit,
                "-Dakkord.mqtt.retained-size-max=" + limit,

                // The threads of this test may get no processor for seconds.
                "-Dakkord.memory.stalled-after=120s")) {
            MqttSocket lamp = connect(client("lamp").persistent()).publish("lamp/state", "ON", 1, true);

            MqttSocket gate = connect(
                            client("gate").will("gate", "x".repeat(60_000), 0).retainWill())
                    .publish("gate", "online", 1, true);
            List<Integer> codes = publishAtOnce();
            assertThat(codes).containsOnly(0, QUOTA_EXCEEDED);
            assertThat((long) Collections.frequency(codes, 0) * MESSAGE_BYTES).isBetween(limit / 2, limit);
            fillRetainedMessages();
            fillSessions();

            MqttSocket watcher = connect(client("watcher").version3()).subscribe("lamp/#", 1);
            assertThat(watcher.payloads(1)).containsExactly("ON");
            lamp.publish("lamp/state", "OFF", 0, true).subscribe("lamp/set", 1).disconnect();
            connect(client("lamp").persistent().will("lamp/status", "gone", 0).retainWill())
                    .close();
            assertThat(watcher.payloads(2)).containsExactly("OFF", "gone");
            assertThat(connect(client("")).subscribe("lamp/#", 1).payloads(2)).containsExactly("OFF", "gone");

            connect(client(""))
                    .publish("lamp/state", "x".repeat(100_000), 0, true)
                    .publish("lamp/new", "x".repeat(100_000), 0, true);
            assertThat(watcher.take(2)).extracting(each -> each.topic).containsExactly("lamp/state", "lamp/new");
            assertThat(connect(client("")).subscribe("lamp/#", 1).payloads(1))
                    .as("the outdated value is gone")
                    .containsExactly("gone");
            MqttSocket guard = connect(client("")).subscribe("gate", 1);
            assertThat(guard.payloads(1)).containsExactly("online");
            gate.close();
            assertThat(guard.payloads(2))
                    .as("a will without room removes the old value")
                    .map(String::length)
                    .containsExactly(0, 60_000);
            assertThat(node.logTail()).doesNotContain(" ERROR ", "OutOfMemory");
        }
    }

    /** The publishers fill the budget while they wait for the node to read the messages that it has retained before theirs. */
    @Test
    void publishersThatFillTheMemoryDoNotStopTheNodesOwnReads(@TempDir Path folder) throws Exception {
        try (RunningNode node = RunningNode.start(
                folder.resolve("node"),
                "--mqtt-port=" + port,
                "-Dakkord.mqtt.retained-size-max=8MiB",
                "-Dakkord.memory.heap-size-max=24MiB",
                "-Dakkord.memory.stalled-after=120s")) {
            assertThat(publishAtOnce()).containsOnly(0, QUOTA_EXCEEDED);
            assertThat(node.logTail()).doesNotContain(" ERROR ");
        }
    }

    private List<Integer> publishAtOnce() throws Exception {
        byte[] payload = new byte[MESSAGE_BYTES];
        List<Callable<Integer>> publishers = new ArrayList<>();
        for (int number = 0; number < CLIENTS; number++) {
            MqttSocket socket = connect(client("camera" + number));
            Bytes header = Bytes.of().text("camera/" + number).two(1).add(0);
            Bytes start = Bytes.of(0x33)
                    .variable(header.array().length + MESSAGE_BYTES)
                    .raw(header.array());
            publishers.add(() -> {
                Packet response = socket.write(start).write(payload).response();
                socket.close();
                assertThat(response.type).as("%s", response).isEqualTo(Packet.PUBACK);
                return response.code();
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Integer> codes = new ArrayList<>();
            for (var code : threads.invokeAll(publishers)) codes.add(code.get());
            return codes;
        } finally {
            threads.shutdownNow();
        }
    }

    private void fillRetainedMessages() {
        MqttSocket filler = connect(client("filler"));
        int number = 0;
        for (int bytes : List.of(20_000, 1)) {
            int code = 0;
            while (code == 0 && number < 2000)
                code = filler.write(filler.publishPacket("fill/" + number++, "x".repeat(bytes), 3, 1, Bytes.of()))
                        .response()
                        .code();
            assertThat(code).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    /** Delayed wills fill the table with few sessions. */
    private void fillSessions() {
        int number = 0;
        for (int bytes : List.of(60_000, 500)) {
            int code = 0;
            while (code == 0 && number < 2000)
                try (MqttSocket socket = MqttSocket.open(port)) {
                    code = socket.tryConnect(
                                    client("sleeper" + number++).persistent().will("wills", "x".repeat(bytes), 3000))
                            .code();
                }
            assertThat(code).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    private MqttSocket connect(MqttSocket.Options options) {
        MqttSocket socket = MqttSocket.open(port);
        sockets.add(socket);
        return socket.connect(options);
    }
}
