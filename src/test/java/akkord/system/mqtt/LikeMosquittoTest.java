package akkord.system.mqtt;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.MqttMethods;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.SetMqttRuleRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.kafka.Debian;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Compares a node with Debian's Mosquitto. {@code -Dakkord.mosquitto.seed=N} chooses the first history, and {@code seeds} their number. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("mqtt")
class LikeMosquittoTest {
    private static final int PORT = Ports.free();
    private static final int MOSQUITTO_PORT = Ports.free();
    private static final Duration WITHIN = Duration.ofSeconds(90);
    private static final int STEPS = 120;
    private static final String ALL_ALLOWED = "topic readwrite #\n";

    private static RunningNode node;
    private static AkkordClient admin;
    private static Process mosquitto;
    private static Path acls;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Debian.needs("mosquitto", "/usr/sbin/mosquitto");
        node = RunningNode.start(folder.resolve("node"), "--mqtt-port=" + PORT, "-Dakkord.mqtt.handover-timeout=90s");
        admin = new AkkordClient(ServerAddress.parse(node.server()), WITHIN);
        Eventually.holds("the node serves MQTT", WITHIN, () -> accepts(PORT));
        acls = Files.writeString(folder.resolve("acls"), ALL_ALLOWED);
        Path config = Files.writeString(folder.resolve("mosquitto.conf"), """
                listener %d 127.0.0.1
                allow_anonymous true
                acl_file %s
                user %s
                set_tcp_nodelay true
                max_inflight_messages 0

                connection akkord
                address 127.0.0.1:%d
                topic site/# both 1
                """.formatted(
                        MOSQUITTO_PORT, acls, System.getProperty("user.name"), PORT));
        mosquitto = new ProcessBuilder("/usr/sbin/mosquitto", "-c", "" + config)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("mosquitto.log").toFile())
                .start();
        Eventually.holds("Mosquitto listens", WITHIN, () -> accepts(MOSQUITTO_PORT));
    }

    @AfterAll
    static void stop() {
        if (mosquitto != null) mosquitto.destroyForcibly();
        if (admin != null) admin.close();
        if (node != null) node.close();
    }

    @Test
    void clientsSeeTheSameInRandomHistories() throws Exception {
        long first = Long.getLong("akkord.mosquitto.seed", 0);
        for (long seed = first; seed < first + Long.getLong("akkord.mosquitto.seeds", 6); seed++)
            try (RandomHistory theirs = new RandomHistory(MOSQUITTO_PORT, LikeMosquittoTest::setAcl, seed);
                    RandomHistory ours = new RandomHistory(PORT, LikeMosquittoTest::setRule, seed)) {
                String expected = String.join("\n", theirs.run(STEPS));
                assertThat(expected).contains(" gets ");
                assertSameLines(seed, ours.run(STEPS), expected.lines().toList());
            }
    }

    @Test
    void theSameSessionsAndMessagesExpire() {
        // The histories of the other test have the topics of their own seeds.
        long seed = -1 - Long.getLong("akkord.mosquitto.seed", 0);
        try (RandomHistory theirs = new RandomHistory(MOSQUITTO_PORT, LikeMosquittoTest::setAcl, seed);
                RandomHistory ours = new RandomHistory(PORT, LikeMosquittoTest::setRule, seed)) {
            theirs.beginExpiry();
            ours.beginExpiry();

            assertThat(ours.endExpiry()).isEqualTo(theirs.endExpiry()).anyMatch(line -> line.contains("present false"));
        }
    }

    @Test
    void aBridgeWithItsDefaultsDoublesNothingAndKeepsRetainedValuesCurrent() {
        try (MqttSocket centre = MqttSocket.open(PORT).connect(client("")).subscribe("site/#", 1);
                MqttSocket edge =
                        MqttSocket.open(MOSQUITTO_PORT).connect(client("")).subscribe("site/#", 1)) {
            Eventually.holds(
                    "the bridge has subscribed", WITHIN, () -> admin
                            .call(MqttMethods.LIST_CLIENTS, ListMqttClientsRequest.getDefaultInstance())
                            .getClientsList()
                            .stream()
                            .anyMatch(
                                    each -> each.getClientId().endsWith(".akkord") && each.getSubscriptionCount() > 0));

            edge.publish("site/valve", "from the edge", 1, true);
            assertThat(centre.payloads(1)).containsExactly("from the edge");
            centre.publish("site/valve", "from the centre", 1, true);
            assertThat(edge.payloads(2)).containsExactly("from the edge", "from the centre");
            assertThat(edge.subscribe("site/#", 1).payloads(1)).containsExactly("from the centre");
        }
    }

    private static void assertSameLines(long seed, List<String> ours, List<String> theirs) {
        int same = 0;
        while (same < Math.min(ours.size(), theirs.size()) && ours.get(same).equals(theirs.get(same))) same++;
        assertThat(ours.stream().skip(same).limit(3))
                .as(
                        "-Dakkord.mosquitto.seed=%d, after%n%s%n",
                        seed, String.join("\n", ours.subList(Math.max(0, same - 20), same)))
                .isEqualTo(theirs.stream().skip(same).limit(3).toList());
    }

    private static boolean accepts(int port) {
        try (MqttSocket socket = MqttSocket.open(port)) {
            Packet ack = socket.tryConnect(client(""));
            return ack.type == Packet.CONNACK && ack.code() == 0;
        } catch (UncheckedIOException notListening) {
            return false;
        }
    }

    private static void setAcl(String topic, boolean isDenied) throws Exception {
        Files.writeString(acls, (isDenied ? "topic deny " + topic + "\n" : "") + ALL_ALLOWED);
        assertThat(new ProcessBuilder("sh", "-c", "kill -s HUP " + mosquitto.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private static void setRule(String topic, boolean isDenied) throws Exception {
        MqttRule.Builder rule = MqttRule.newBuilder()
                .setPrincipal("User:*")
                .setFilter(topic)
                .setPublish(true)
                .setSubscribe(true)
                .setDeny(isDenied);
        admin.call(
                MqttMethods.SET_RULE,
                SetMqttRuleRequest.newBuilder().setRule(rule).build());
    }
}
