package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.ClientProcess;
import akkord.system.kafka.Debian;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Other people's MQTT clients, each in a process of its own. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("mqtt")
class MqttClientsTest {

    private static final String PORT = Integer.toString(Ports.free());
    private static final Path CLIENTS = Akkord.home().resolve("src/test/clients");

    private static RunningNode node;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(folder.resolve("node"), "--mqtt-port=" + PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void mosquittosToolsWorkInEachVersion() {
        Debian.needs("mosquitto-clients", "/usr/bin/mosquitto_pub");
        for (String version : List.of("31", "311", "5")) {
            mosquitto("pub", version, "-t", "tools/" + version, "-m", "grey", "-q", "2", "-r");

            assertThat(mosquitto("sub", version, "-t", "+/" + version, "-q", "2", "-C", "1", "-F", "%t %q %r %x"))
                    .startsWith("tools/" + version + " 2 1 6772");
        }
    }

    @Test
    void pahoWorksInEachVersion() {
        Debian.needs("python3-paho-mqtt", "/usr/lib/python3/dist-packages/paho/mqtt/client.py");

        Ran ran =
                Ran.of(new ProcessBuilder("/usr/bin/python3", "-B", "" + CLIENTS.resolve("mqtt/paho_client.py"), PORT));

        assertThat(ran.succeeded().out()).isEqualTo("level 3 works\nlevel 4 works\nlevel 5 works\n");
    }

    @Test
    void mqttJsWorksAlsoInABrowserAndTheConsoleShowsItsClientAndRetainedMessage() {
        Debian.needs("chromium", "/usr/bin/chromium");

        ProcessBuilder script = new ProcessBuilder("/usr/bin/node", "client.js", PORT, node.server(), "console.png")
                .directory(NodePackages.installed("mqtt").toFile());
        HostAddresses.unchangedDuring(() -> Ran.of(script)).succeeded();
    }

    @Test
    void hiveMqsClientWorks() {
        Ran.of(new ProcessBuilder(
                        ClientProcess.javaCommand(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ClientProcess.jars(ConnectWorker.installed("hivemq")),
                        "" + CLIENTS.resolve("hivemq/Roundtrip.java"),
                        PORT))
                .succeeded();
    }

    private static String mosquitto(String tool, String version, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("/usr/bin/mosquitto_" + tool, "-h", "127.0.0.1", "-p", PORT, "-V", version));
        command.addAll(List.of(arguments));
        return Ran.of(new ProcessBuilder(command)).succeeded().out();
    }
}
