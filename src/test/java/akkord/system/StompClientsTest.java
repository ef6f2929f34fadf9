package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.ClientProcess;
import akkord.system.kafka.Debian;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
import akkord.system.stomp.StompClient;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Other people's STOMP clients, each in a process of its own. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("stomp")
class StompClientsTest {

    private static final int PORT = Ports.free();
    private static final Path CLIENTS = Akkord.home().resolve("src/test/clients");

    private static RunningNode node;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(folder.resolve("node"), "--stomp-port=" + PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void stompPyWorksInEachVersion() {
        Debian.needs("python3-stomp", "/usr/lib/python3/dist-packages/stomp/__init__.py");

        Ran ran = Ran.of(
                new ProcessBuilder("/usr/bin/python3", "-B", "" + CLIENTS.resolve("stomp/client.py"), "" + PORT));

        assertThat(ran.succeeded().out()).isEqualTo("STOMP 10 holds\nSTOMP 11 holds\nSTOMP 12 holds\n");
    }

    @Test
    void stompJsWorksInABrowser() {
        Debian.needs("chromium", "/usr/bin/chromium");
        node.run("topic", "create", "clicks").succeeded();
        try (StompClient client = StompClient.open(PORT).connect()) {
            client.send("/queue/for-browser", "größe", "trace:a\\cb").subscribe("/queue/from-browser");

            ProcessBuilder script = new ProcessBuilder("/usr/bin/node", "browser.js", node.server())
                    .directory(NodePackages.installed("stomp").toFile());
            HostAddresses.unchangedDuring(() -> Ran.of(script)).succeeded();

            StompClient.Received result = client.message();
            assertThat(result.body()).isEqualTo("größe!");
            assertThat(result.header("trace")).isEqualTo("a\\cb");
        }
    }

    @Test
    void springsBrokerRelayWorks() {
        Ran.of(new ProcessBuilder(
                        ClientProcess.javaCommand(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dfile.encoding=UTF-8",
                        "-cp",
                        ClientProcess.jars(ConnectWorker.installed("spring-stomp")),
                        "" + CLIENTS.resolve("spring-stomp/Relay.java"),
                        "" + PORT))
                .succeeded();
    }
}
