package akkord.system;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import akkord.system.kafka.ClientProcess;
import akkord.system.kafka.Debian;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Other people's clients of AMQP 0-9-1, each in a process of its own. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("amqp")
class AmqpClientsTest {

    private static final int PORT = Ports.free();
    private static final Path CLIENTS = Akkord.home().resolve("src/test/clients");

    private static RunningNode node;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(folder.resolve("node"), "--amqp-port=" + PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void pikaRunsThePatternsOfRabbitMqsTutorials() {
        Debian.needs("python3-pika", "/usr/lib/python3/dist-packages/pika/__init__.py");

        assertThat(python("patterns.py").out().lines())
                .containsExactly("work_queue", "publish_subscribe", "routing", "topics", "rpc", "confirms");
    }

    @Test
    void aCeleryWorkerReturnsResultsAndHoldsScheduledTasks() {
        Debian.needs("python3-celery", "/usr/lib/python3/dist-packages/celery/__init__.py");

        python("tasks.py");
    }

    @Test
    void amqplibRetriesThroughADeadLetterExchange() {
        Ran.of(new ProcessBuilder("/usr/bin/node", "retry.js", "" + PORT)
                        .directory(NodePackages.installed("amqp").toFile()))
                .succeeded();
    }

    /** The application's auto-delete queue and its binding are lost in the restart, and Spring declares them again. */
    @Test
    void springAmqpContinuesAfterARestartOfTheNode(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("spring.log");
        Process spring = new ProcessBuilder(
                        ClientProcess.javaCommand(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        ClientProcess.jars(ConnectWorker.installed("spring-amqp")),
                        "" + CLIENTS.resolve("spring-amqp/Shop.java"),
                        "" + PORT)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            Eventually.holds(
                    "the application is ready",
                    Rabbit.WITHIN.multipliedBy(2),
                    () -> !spring.isAlive() || Files.readString(output).contains("ready for the restart"));

            node.kill9().restart();
            spring.getOutputStream().close();

            assertThat(spring.waitFor(2 * Rabbit.WITHIN.toSeconds(), SECONDS) && spring.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            spring.destroyForcibly();
        }
    }

    @Test
    void aPublisherIsBlockedWhileTheDiskIsNearlyFull(@TempDir Path folder) throws Exception {
        int port = Ports.free();
        try (SmallDisk disk = SmallDisk.at(folder.resolve("disk"), 160);
                RunningNode own = RunningNode.start(
                        folder.resolve("disk/node"),
                        "--amqp-port=" + port,
                        "-Dakkord.exchanges.disk-free-min=80m",
                        "-Dakkord.exchanges.alarm-interval=50ms");
                Connection connection = Rabbit.factory(port).newConnection()) {
            List<String> notices = new CopyOnWriteArrayList<>();
            connection.addBlockedListener(notices::add, () -> notices.add("unblocked"));
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            AtomicInteger sent = new AtomicInteger();

            disk.take(81);
            Eventually.holds("the publisher is blocked", Rabbit.WITHIN, () -> {
                Rabbit.send(channel, "", "jobs", "" + sent.incrementAndGet());
                return !notices.isEmpty();
            });
            try (Connection other = Rabbit.factory(port).newConnection()) {
                assertThat(other.createChannel().messageCount("jobs")).isLessThan(sent.get());
            }
            disk.free();

            assertThat(channel.messageCount("jobs")).as(own.logTail()).isEqualTo(sent.get());
            assertThat(notices).containsExactly("low on disk", "unblocked");
        }
    }

    private static Ran python(String script) {
        return Ran.of(new ProcessBuilder("/usr/bin/python3", "-B", script, "" + PORT)
                        .directory(CLIENTS.resolve("amqp").toFile()))
                .succeeded();
    }
}
