package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import akkord.system.kafka.Debian;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the commands of docs/examples/README.md as they are written, but on free ports. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("examples")
class ExamplesTest {

    private static final Path EXAMPLES = Akkord.home().resolve("docs/examples");
    private static final Duration AT_MOST = Duration.ofMinutes(2);
    private static final int AMQP_PORT = Ports.free();
    private static final int MQTT_PORT = Ports.free();
    private static final int PAGE_PORT = Ports.free();

    private static RunningNode node;

    @TempDir
    Path folder;

    private Process shell;

    @BeforeAll
    static void start(@TempDir Path data) {
        Debian.needs("python3-pika", "/usr/lib/python3/dist-packages/pika");
        Debian.needs("python3-paho-mqtt", "/usr/lib/python3/dist-packages/paho");
        Debian.needs("curl", "/usr/bin/curl");
        node = RunningNode.start(data, "--amqp-port=" + AMQP_PORT, "--mqtt-port=" + MQTT_PORT);
    }

    @AfterAll
    static void stop() {
        if (node != null) node.close();
    }

    @AfterEach
    void endThePrograms() {
        if (shell == null) return;
        List<ProcessHandle> programs = shell.descendants().toList();
        shell.destroyForcibly();
        programs.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void eachOrderHasOneInvoiceAndOneShipmentDespiteACrash() throws IOException {
        run("An order service", "akkord consume shipments --from-beginning --follow --max 3; echo consumed");
        awaitOutput("consumed");

        assertThat(lines("crashing")).hasSize(1);
        assertThat(lines("invoice ")).containsExactly("invoice for kettle", "invoice for lamp", "invoice for chair");
        assertThat(lines("ship ")).containsExactly("ship kettle", "ship lamp", "ship chair");
    }

    @Test
    void aCustomersNextStepWaitsForTheRetriesAndAHopelessStepBecomesADeadLetter() throws Exception {
        run("A worker", "");
        awaitOutput("ada notify", "bob notify", "eve notify");

        assertThat(lines("eve ")).containsExactly("eve reserve: done", "eve charge: done", "eve notify: done");
        assertThat(lines("ada "))
                .containsExactly(
                        "ada reserve: done",
                        failed("ada", 1),
                        failed("ada", 2),
                        "ada charge: done",
                        "ada notify: done");
        assertThat(lines("bob "))
                .containsExactly(
                        "bob reserve: done", failed("bob", 1), failed("bob", 2), failed("bob", 3), "bob notify: done");
        try (Connection connection = Rabbit.factory(AMQP_PORT).newConnection()) {
            var channel = connection.createChannel();
            Eventually.holds("the dead letter has arrived", AT_MOST, () -> channel.messageCount("failed-jobs") == 1);
            GetResponse letter = channel.basicGet("failed-jobs", true);
            assertThat(letter.getProps().getHeaders().get("customer")).hasToString("bob");
            assertThat(letter.getBody()).asString(StandardCharsets.UTF_8).contains("charge");
        }
    }

    @Test
    void theDashboardGetsTheAverageOfEachRoom() throws IOException {
        run(
                "Devices",
                "curl -sN --retry 100 --retry-delay 1 --retry-connrefused 127.0.0.1:8000/ 127.0.0.1:8000/events");
        awaitOutput("<h1>", "cellar", "kitchen", "office");

        Map<String, Double> usual = Map.of("cellar", 11.0, "kitchen", 23.0, "office", 19.0);
        assertThat(lines("data: {\"topic\"")).isNotEmpty().allSatisfy(event -> {
            JsonNode row = new ObjectMapper()
                    .readTree(event.substring("data: ".length()))
                    .get("value");
            assertThat(row.get("celsius").doubleValue()
                            - usual.get(row.get("room").asText()))
                    .isBetween(-2.01, 2.01);
            assertThat(row.get("readings").intValue()).isPositive();
        });
    }

    private static String failed(String customer, int attempt) {
        return customer + " charge: attempt " + attempt + " failed, the bank does not answer";
    }

    /** Starts the commands under a heading of the page, followed by the test's own. */
    private void run(String heading, String more) throws IOException {
        String page = Files.readString(EXAMPLES.resolve("README.md"));
        String commands = page.substring(page.indexOf("## " + heading)).split("```(sh)?", -1)[1] + more + "\nwait";
        Map<String, Object> addresses = Map.of(
                "127.0.0.1:9092",
                node.kafkaServer(),
                "127.0.0.1:8080",
                node.server(),
                "5672",
                AMQP_PORT,
                "1883",
                MQTT_PORT,
                "8000",
                PAGE_PORT);
        String script = Pattern.compile(String.join("|", addresses.keySet()))
                .matcher(commands)
                .replaceAll(found -> addresses.get(found.group()).toString());
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script)
                .directory(EXAMPLES.toFile())
                .redirectOutput(Redirect.appendTo(folder.resolve("out").toFile()))
                .redirectError(Redirect.appendTo(folder.resolve("err").toFile()));
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", Akkord.home() + "/bin:" + System.getProperty("java.home") + "/bin:/usr/bin:/bin");
        environment.put("HOME", folder.toString());
        environment.put("AKKORD_SERVER", node.server());
        environment.put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        shell = builder.start();
    }

    private void awaitOutput(String... parts) throws IOException {
        try {
            Eventually.holds(
                    "the output is complete",
                    AT_MOST,
                    () -> !shell.isAlive() || Arrays.stream(parts).allMatch(output()::contains));
            assertThat(output()).contains(parts);
        } catch (AssertionError e) {
            throw new AssertionError(output() + Files.readString(folder.resolve("err")), e);
        }
    }

    private List<String> lines(String prefix) throws IOException {
        return output().lines().filter(line -> line.startsWith(prefix)).toList();
    }

    /** Returns the complete lines so far. */
    private String output() throws IOException {
        String text = Files.readString(folder.resolve("out"));
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }
}
