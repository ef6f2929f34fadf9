package akkord.system.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import akkord.system.Pause;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Large loads on a node with its default settings. Other tests have them at a smaller size; these need {@code -Dakkord.queues.full=true}. */
@Tag("faults")
@Tag("soak")
@Execution(ExecutionMode.SAME_THREAD)
@EnabledIfSystemProperty(named = "akkord.queues.full", matches = "true")
class QueuesAtFullSizeTest {

    private static final int PORT = Ports.free();
    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final int GETS = Integer.getInteger("akkord.queues.gets", 5_000);

    @TempDir
    static Path folder;

    private static RunningNode node;
    private static Connection connection;

    @BeforeAll
    static void start() throws Exception {
        node = RunningNode.start(folder.resolve("node"), "--amqp-port=" + PORT);
        connection = Rabbit.factory(PORT).newConnection();
    }

    @AfterAll
    static void stop() {
        connection.abort();
        node.close();
    }

    @Test
    void aDelayQueueThatExpiresPassesOnAllItsJobs() throws Exception {
        Channel channel = confirming(connection);
        channel.queueDeclare("jobs", true, false, false, null);
        for (int part = 0; part < 120; part++) {
            declareDelay(channel, "delay", "jobs");
            publish(channel, "", "delay", 500, 100);
        }
        Eventually.holds("all jobs have arrived", WITHIN, () -> channel.messageCount("jobs") == 60_000);
    }

    /** The clients' pauses are spread over the time in which an unused queue is deleted. */
    @Test
    void aDelayQueueThatIsDeclaredAsItExpiresLosesNoJob() throws Exception {
        Channel channel = confirming(connection);
        channel.queueDeclare("raced", true, false, false, null);
        List<Callable<Object>> clients = new ArrayList<>();
        for (int client = 0; client < 60; client++) {
            String queue = "raced-" + client;
            Duration pause = Duration.ofMillis(2_000 + 70L * client);
            Channel own = confirming(connection);
            clients.add(() -> {
                for (int round = 0; round < 8; round++) {
                    Pause.of(pause);
                    declareDelay(own, queue, "raced");
                    publish(own, "", queue, 1, 10);
                }
                return own;
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Object> each : threads.invokeAll(clients)) each.get();
        } finally {
            threads.shutdownNow();
        }
        Eventually.holds("all jobs have arrived", WITHIN, () -> channel.messageCount("raced") == 480);
    }

    @Test
    void queuesThatAreNotDurableHoldMoreThanTheirMemory() throws Exception {
        Channel channel = confirming(connection);
        channel.queueDeclare("transient", false, false, false, null);
        String idle = channel.queueDeclare().getQueue();
        channel.queueBind(idle, "amq.fanout", "");
        publish(channel, "", "transient", 30_000, 1_000);
        publish(channel, "amq.fanout", "", 3_000, 10_000);
        assertThat(Rabbit.consume(channel, "transient", true).bodies(30_000)).allMatch(body -> body.length() == 1_000);
        assertThat(channel.queueDelete(idle).getMessageCount()).isEqualTo(3_000);
    }

    @Test
    void oneUnacknowledgedMessageKeepsLittleOfTheDisk() throws Exception {
        Channel channel = confirming(connection);
        channel.queueDeclare("held", true, false, false, null);
        Rabbit.send(channel, "", "held", "first");
        channel.basicGet("held", false);
        String tag = channel.basicConsume("held", true, (own, message) -> {}, own -> {});
        publish(channel, "", "held", 6_000, 100_000);
        Eventually.holds("all others are consumed", WITHIN, () -> channel.messageCount("held") == 0);
        Eventually.holds("two segments are left", WITHIN, () -> heldBytes(folder.toFile()) < 42 << 20);
        System.out.printf("RESULT %d MiB on disk%n", heldBytes(folder.toFile()) >> 20);
        channel.basicCancel(tag);
        channel.basicRecover();
        assertThat(Rabbit.drain(channel, "held")).containsExactly("first");
    }

    /** Prints each broker's CPU time for a get with its acknowledgement. The first rounds include the JVM's compilation. */
    @Test
    void getsCountDownAtBothBrokers() throws Exception {
        measureGets("Akkord", connection, ProcessHandle.of(node.pid()).orElseThrow(), "classic", 5);
        try (RabbitMq rabbitMq = new RabbitMq(folder.resolve("rabbitmq"));
                Connection other = Rabbit.factory(rabbitMq.amqpPort).newConnection()) {
            for (String type : List.of("classic", "quorum"))
                measureGets("RabbitMQ", other, rabbitMq.process(), type, 1);
        }
    }

    private static void measureGets(String broker, Connection to, ProcessHandle process, String type, int rounds)
            throws Exception {
        Channel channel = confirming(to);
        channel.queueDeclare(type, true, false, false, Map.of("x-queue-type", type));
        for (int round = 0; round < rounds; round++) {
            publish(channel, "", type, GETS, 1_000);
            long before = cpuMillis(process);
            for (int left = GETS - 1; left >= 0; left--) {
                var got = channel.basicGet(type, false);
                assertThat(got.getMessageCount()).isEqualTo(left);
                channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
            }
            System.out.printf(
                    "RESULT %s, %s: %d microseconds a get%n",
                    broker, type, (cpuMillis(process) - before) * 1_000 / GETS);
        }
    }

    private static long cpuMillis(ProcessHandle process) {
        return Stream.concat(Stream.of(process), process.descendants())
                .mapToLong(each ->
                        each.info().totalCpuDuration().orElse(Duration.ZERO).toMillis())
                .sum();
    }

    private static long heldBytes(File file) {
        File[] children = file.listFiles();
        if (children == null) return file.getPath().contains("held-0") ? file.length() : 0;
        return Arrays.stream(children)
                .mapToLong(QueuesAtFullSizeTest::heldBytes)
                .sum();
    }

    private static void declareDelay(Channel channel, String queue, String target) throws Exception {
        channel.queueDeclare(
                queue,
                true,
                false,
                false,
                Map.of(
                        "x-message-ttl",
                        1_000,
                        "x-expires",
                        2_000,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        target));
    }

    private static Channel confirming(Connection to) throws Exception {
        Channel channel = to.createChannel();
        channel.confirmSelect();
        return channel;
    }

    private static void publish(Channel channel, String exchange, String key, int count, int bytes) throws Exception {
        byte[] body = new byte[bytes];
        for (int sent = 0; sent < count; sent++)
            channel.basicPublish(exchange, key, true, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
        channel.waitForConfirmsOrDie(WITHIN.toMillis());
    }
}
