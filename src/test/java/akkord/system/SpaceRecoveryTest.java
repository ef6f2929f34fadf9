package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.state.Shards;
import akkord.system.mqtt.MqttSocket;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The publish/subscribe space after a loss of records, and after a restore. */
@Tag("faults")
class SpaceRecoveryTest {

    private static final String FIRST_SEGMENT = "00000000000000000000.log";

    private final int port = Ports.free();

    @Test
    void sessionsAndRetainedValuesGetTheRecordsThatReplaceALostTail(@TempDir Path folder) throws Exception {
        try (RunningNode node = RunningNode.start(
                folder, "--mqtt-port=" + port, "-Dakkord.mqtt.default-topic-partitions=1", DamageTest.NO_CHECKPOINTS)) {
            long keptBytes;
            try (MqttSocket dashboard = dashboard().subscribe("home/#", 1);
                    MqttSocket device = connect()) {
                device.publish("home/door", "kept", 1, true);
                keptBytes = Files.size(segment(node));
                for (int count = 0; count < 5; count++) device.publish("home/door", "lost", 1, true);
                device.publish("home/lamp", "saved", 1, true);
                dashboard.payloads(6);
                // The last message stays in flight.
                dashboard.message();
                dashboard.disconnect();
            }
            Eventually.holds(
                    "the retained values are saved",
                    Duration.ofSeconds(90),
                    () -> isSaved(node, "home/door", "lost") && isSaved(node, "home/lamp", "saved"));
            // The node closes a connection before it stores the session.
            Eventually.holds("the session is stored", Duration.ofSeconds(90), () -> node.run(
                            "mqtt", "clients", "--prefix=dashboard")
                    .out()
                    .matches("(?s).*dashboard +offline.*"));
            node.kill9();
            NodeFiles.removeWriteAheadLog(node);
            try (FileChannel file = FileChannel.open(segment(node), StandardOpenOption.WRITE)) {
                file.truncate(keptBytes);
            }
            node.restart();

            try (MqttSocket device = connect()) {
                device.publish("home/door", "new", 1, true);
                assertThat(device.subscribe("home/door", 1).payloads(1)).containsExactly("new");
                assertThat(device.subscribe("home/lamp", 1).payloads(1)).containsExactly("saved");
                for (int count = 0; count < 10; count++) device.publish("elsewhere", "not subscribed");
                device.publish("home/bell", "last");
            }
            try (MqttSocket dashboard = dashboard()) {
                assertThat(dashboard.payloads(2)).containsExactly("new", "last");
            }
        }
    }

    @Test
    void aPartitionWithoutALeaderHoldsBackOnlyItsOwnMessagesAndMayReturnShorter(@TempDir Path folder) throws Exception {
        int first = Ports.freeInARow(4);
        try (RunningCluster cluster =
                        RunningCluster.withPorts(List.of("--mqtt-port"), folder, 3, first, DamageTest.NO_CHECKPOINTS);
                MqttSocket device = connect(first, "device");
                MqttSocket connected = connect(first, "connected")) {
            RunningNode fragile = cluster.node(3);
            RunningCluster.await(
                    "MQTT's topics are replicated",
                    () -> fragile.run("cluster", "can-stop", "3").exitCode() == 0,
                    fragile);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", fragile.kafkaServer()))) {
                admin.createTopics(List.of(new NewTopic("plant", Map.of(0, List.of(3)))))
                        .all()
                        .get();
            }
            cluster.node(1).run("mqtt", "route", "set", "plant/#", "plant").succeeded();
            device.publish("home/lamp", "on", 1, true).publish("plant/valve", "open", 1, true);
            Path segment = fragile.partitionFolder("plant", 0).resolve(FIRST_SEGMENT);
            long keptBytes = Files.size(segment);
            assertThat(connected.subscribe("plant/#", 1).payloads(1)).containsExactly("open");
            try (MqttSocket moving = connect(first, "moving").subscribe("+/event", 1)) {
                device.publish("plant/event", "lost").publish("plant/event", "lost");
                moving.payloads(2);
                moving.disconnect();
            }
            RunningCluster.await(
                    "both messages at the connected client",
                    () -> connected.arrived().size() >= 2,
                    fragile);
            fragile.kill9();
            NodeFiles.removeWriteAheadLog(fragile);
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.truncate(keptBytes);
            }
            cluster.add("--mqtt-port=" + (first + 3))
                    .begin("--join", cluster.node(1).clusterAddress())
                    .awaitReady();

            try (MqttSocket fresh = connect(first + 3, "fresh").subscribe("#", 1)) {
                assertThat(fresh.payloads(1)).containsExactly("on");
                try (MqttSocket moving = connect(first + 3, "moving")) {
                    assertThat(moving.publish("home/event", "bell").payloads(1)).containsExactly("bell");
                    moving.disconnect();
                }
                fragile.restart();
                assertThat(fresh.payloads(2)).containsExactly("bell", "open");
                fresh.publish("plant/event", "1").publish("plant/event", "2").publish("plant/event", "3");
                assertThat(fresh.payloads(3)).containsExactly("1", "2", "3");
            }
            assertThat(connected.payloads(5)).containsExactly("lost", "lost", "1", "2", "3");
            try (MqttSocket moving = connect(first + 1, "moving")) {
                assertThat(moving.payloads(3)).containsExactly("1", "2", "3");
            }
        }
    }

    @Test
    void aRestoredBacklogKeepsItsOrderAcrossPartitions(@TempDir Path folder) {
        String backup = folder.resolve("backup").toString();
        List<String> values = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        try (RunningNode former = RunningNode.start(folder.resolve("former"), "--mqtt-port=" + port)) {
            dashboard().subscribe("level", 1).disconnect();
            for (String value : values)
                connect(port, "gauge" + value).publish("level", value, 1, false).disconnect();
            former.run("backup", backup).succeeded();
        }
        int newPort = Ports.free();
        try (RunningNode node = RunningNode.start(folder.resolve("node"), "--mqtt-port=" + newPort)) {
            node.run("restore", backup).succeeded();

            try (MqttSocket dashboard = connect(newPort, "dashboard")) {
                assertThat(dashboard.payloads(values.size())).isEqualTo(values);
            }
        }
    }

    @Test
    void aRestoreKeepsSeparateSpacesApart(@TempDir Path folder) {
        String backup = folder.resolve("backup").toString();
        try (RunningNode former = RunningNode.start(folder.resolve("former"), "-Dbroker.space.joined=false")) {
            former.run("topic", "create", "amq.topic").succeeded();
            former.run("backup", backup).succeeded();
        }
        try (RunningNode node = RunningNode.start(folder.resolve("node"))) {
            node.run("topic", "create", "other").succeeded();
            node.run("restore", backup).refused("space.joined=false");
            node.run("topic", "delete", "other").succeeded();
            node.run("restore", backup).succeeded();

            assertThat(node.run("space", "join").succeeded().out()).startsWith("Joined");
        }
    }

    private MqttSocket dashboard() {
        return connect(port, "dashboard");
    }

    private static MqttSocket connect(int port, String clientId) {
        return MqttSocket.open(port).connect(MqttSocket.client(clientId).persistent());
    }

    private MqttSocket connect() {
        return MqttSocket.open(port).connect(MqttSocket.client(""));
    }

    private static Path segment(RunningNode node) {
        return node.partitionFolder("mqtt", 0).resolve(FIRST_SEGMENT);
    }

    private static boolean isSaved(RunningNode node, String topic, String value) throws IOException {
        Path file = node.partitionFolder("__mqtt_retained", Shards.of(topic)).resolve(FIRST_SEGMENT);
        return Files.exists(file)
                && Files.readString(file, StandardCharsets.ISO_8859_1).contains(value);
    }
}
