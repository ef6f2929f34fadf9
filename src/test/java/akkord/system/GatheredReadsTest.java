package akkord.system;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.mqtt.MqttSocket;
import akkord.system.mqtt.Packet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes without subscribers gather records for an hour here, so a client that had to wait for them would get nothing. */
@Tag("faults")
class GatheredReadsTest {

    private static final int NODES = 3;

    /** Enough for every partition, and for shards on every node. */
    private static final List<String> TOPICS =
            IntStream.range(0, 20).mapToObj(number -> "lamp/" + number).toList();

    private final int firstPort = Ports.freeInARow(NODES);

    @Test
    void subscribersGetRetainedMissedAndNewMessagesAtOnce(@TempDir Path folder) {
        RunningCluster cluster = RunningCluster.withPorts(
                List.of("--mqtt-port"),
                folder,
                NODES,
                firstPort,
                "-Dakkord.shared-reader.gather-time=1h",
                // A check would end the gathering too.
                "-Dakkord.shared-reader.check-interval=1h");
        try (cluster;
                MqttSocket device = connect(1, client("device"))) {
            connect(1, client("away").persistent()).subscribe("lamp/#", 1).disconnect();
            for (int node = 1; node <= NODES; node++) {
                List<String> missed = publish(device, "missed before node " + node);
                try (MqttSocket returned = connect(node, client("away").persistent())) {
                    assertThat(returned.payloads(TOPICS.size())).isEqualTo(missed);
                    returned.disconnect();
                }
            }
            for (int node = 1; node <= NODES; node++)
                for (String topic : TOPICS) {
                    String first = "first/" + node + "/" + topic;
                    device.publish(first, "on", 1, true);
                    try (MqttSocket lamp = connect(node, client("lamp")).subscribe(first, 1)) {
                        assertThat(lamp.payloads(1)).containsExactly("on");
                        lamp.disconnect();
                    }
                }
            for (int node = 1; node <= NODES; node++) {
                List<String> retained = publish(device, "retained before node " + node);
                try (MqttSocket dashboard = connect(node, client("dashboard")).subscribe("lamp/#", 1)) {
                    assertThat(dashboard.payloads(TOPICS.size())).containsExactlyInAnyOrderElementsOf(retained);
                    List<String> live = publish(device, "new at node " + node);
                    assertThat(dashboard.payloads(TOPICS.size())).isEqualTo(live);
                    dashboard.disconnect();
                }
            }
        }
    }

    private static List<String> publish(MqttSocket device, String value) {
        for (String topic : TOPICS) device.publish(topic, topic + " " + value, 1, true);
        return TOPICS.stream().map(topic -> topic + " " + value).toList();
    }

    /** A node refuses connections while the cluster creates MQTT's topics. */
    private MqttSocket connect(int node, MqttSocket.Options options) {
        AtomicReference<MqttSocket> socket = new AtomicReference<>();
        Eventually.holds("node " + node + " accepts a client", Duration.ofMinutes(2), () -> {
            socket.set(MqttSocket.open(firstPort + node - 1));
            Packet ack = socket.get().tryConnect(options);
            return ack.type == Packet.CONNACK && ack.code() == 0;
        });
        return socket.get();
    }
}
