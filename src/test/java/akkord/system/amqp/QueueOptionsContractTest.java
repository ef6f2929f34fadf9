package akkord.system.amqp;

import static akkord.system.amqp.Rabbit.WITHIN;
import static akkord.system.amqp.Rabbit.consume;
import static akkord.system.amqp.Rabbit.drain;
import static akkord.system.amqp.Rabbit.refusal;
import static akkord.system.amqp.Rabbit.send;
import static akkord.system.amqp.Rabbit.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.queue.QueueOption;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit.Inbox;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each queue option does the same in a durable and in a temporary queue, and means the same at every door. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("queue options")
class QueueOptionsContractTest {

    private static final int PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();

    private static RunningNode node;
    private static int queues;

    private Connection connection;
    private Channel channel;
    private String name;
    private String dead;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(folder.resolve("node"), "--amqp-port=" + PORT, "--stomp-port=" + STOMP_PORT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open() throws Exception {
        name = "queue-" + ++queues;
        dead = name + "-dead";
        connection = Rabbit.factory(PORT).newConnection();
        channel = connection.createChannel();
        channel.confirmSelect();
        channel.queueDeclare(dead, true, false, false, null);
    }

    @AfterEach
    void close() {
        connection.abort();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOldestMessagesAboveTheMaximumLengthOrBytesBecomeDeadLetters(boolean durable) throws Exception {
        declare(durable, Map.of("x-max-length", 2, "x-max-length-bytes", 5));

        send(channel, "", name, "a", "b", "c", "ddddd");

        assertThat(consume(channel, dead, true).bodies(3)).containsExactly("a", "b", "c");
        assertThat(drain(channel, name)).containsExactly("ddddd");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFullQueueRejectsAPublishAndMakesItADeadLetter(boolean durable) throws Exception {
        declare(durable, Map.of("x-max-length", 1, "x-overflow", "reject-publish-dlx"));
        send(channel, "", name, "a");
        channel.waitForConfirmsOrDie(WITHIN.toMillis());

        send(channel, "", name, "b");

        assertThat(channel.waitForConfirms(WITHIN.toMillis())).isFalse();
        assertThat(consume(channel, dead, true).bodies(1)).containsExactly("b");
        send(connection.createChannel(), "", name, "dropped without confirms");
        assertThat(drain(channel, name)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aQueueThatRejectsTakesItsLimitAndItsConsumersPrefetchOfABurst(boolean durable) throws Exception {
        declare(durable, Map.of("x-max-length", 3, "x-overflow", "reject-publish"));
        Channel worker = connection.createChannel();
        worker.basicQos(10);
        var inbox = consume(worker, name, false);
        List<String> burst = IntStream.range(0, 20).mapToObj(Integer::toString).toList();

        send(channel, "", name, burst.toArray(String[]::new));

        assertThat(channel.waitForConfirms(WITHIN.toMillis())).isFalse();
        assertThat(inbox.bodies(10)).isEqualTo(burst.subList(0, 10));
        assertThat(drain(channel, name)).isEqualTo(burst.subList(10, 13));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageExpiresAfterTheTtl(boolean durable) throws Exception {
        declare(durable, Map.of("x-message-ttl", 1));

        send(channel, "", name, "a");

        assertThat(consume(channel, dead, true)
                        .next()
                        .getProperties()
                        .getHeaders()
                        .get("x-first-death-reason"))
                .hasToString("expired");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnusedQueueIsDeleted(boolean durable) throws Exception {
        // Some of the temporary queues expire before the node has answered their declaration.
        for (int count = durable ? 1 : 100; count > 0; count--) declare(durable, Map.of("x-expires", 1));

        Eventually.holds("the queue is gone", WITHIN, () -> !node.run("queue", "list", "--names")
                .succeeded()
                .out()
                .lines()
                .anyMatch(line -> line.split(" ", -1)[0].equals(name)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void prioritiesAboveTheMaximumCountAsTheMaximum(boolean durable) throws Exception {
        declare(durable, Map.of("x-max-priority", 3));

        publishWithPriorities(0, 3, 9, 1);

        assertThat(drain(channel, name)).containsExactly("3", "9", "1", "0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theDeliveryLimitCountsTheDeliveriesAfterTheFirst(boolean durable) throws Exception {
        declare(durable, Map.of("x-delivery-limit", 2));
        send(channel, "", name, "a");

        assertThat(deliveriesUntilGone(10)).isEqualTo(3);
        assertThat(consume(channel, dead, true).bodies(1)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequeuedMessageWaitsForTheRetryPauseUpToItsMaximum(boolean durable) throws Exception {
        declare(durable, Map.of("akkord-retry-ms", 3_600_000));
        send(channel, "", name, "a");
        assertThat(deliveriesUntilGone(10)).isEqualTo(1);

        name += "-capped";
        declare(durable, Map.of("akkord-retry-ms", 3_600_000, "akkord-retry-max-ms", 1));
        send(channel, "", name, "b");
        Inbox inbox = consume(channel, name, false);
        channel.basicReject(inbox.next().getEnvelope().getDeliveryTag(), true);
        assertThat(inbox.bodies(1)).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheOldestConsumerIsActive(boolean durable) throws Exception {
        declare(durable, Map.of("x-single-active-consumer", true));
        Inbox first = consume(channel, name, true);
        Inbox second = consume(channel, name, true);

        send(channel, "", name, "a", "b", "c");
        assertThat(first.bodies(3)).containsExactly("a", "b", "c");
        channel.basicCancel(first.tag());
        send(channel, "", name, "d");

        assertThat(second.bodies(1)).containsExactly("d");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRejectedMessageGoesToTheDeadLetterQueue(boolean durable) throws Exception {
        create(durable, List.of("--dead-letter-queue=" + dead));
        send(channel, "", name, "a");

        channel.basicReject(consume(channel, name, false).next().getEnvelope().getDeliveryTag(), false);

        Delivery letter = consume(channel, dead, true).next();
        assertThat(text(letter.getBody())).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void allOptionsMeanTheSameOverStompAmqpAndTheCommandLine(boolean durable) throws Exception {
        Map<String, Object> arguments = new HashMap<>(Map.of(
                "x-expires",
                600_000,
                "x-max-length",
                7,
                "x-max-length-bytes",
                70,
                "x-overflow",
                "reject-publish",
                "x-message-ttl",
                60_000,
                "x-max-priority",
                4,
                "x-delivery-limit",
                2,
                "x-single-active-consumer",
                true));
        arguments.putAll(Map.of(
                "x-consumer-timeout",
                60_000,
                "akkord-retry-ms",
                1_000,
                "akkord-retry-max-ms",
                2_000,
                "x-dead-letter-exchange",
                "",
                "x-dead-letter-routing-key",
                dead));
        // Other values contradict the priorities, and need a durable queue: see KeyOrderClusterTest.
        arguments.put("akkord-order-by", "none");
        arguments.put("akkord-at-delivery-limit", "dead-letter");
        assertThat(QueueOption.ALL)
                .allMatch(option -> option.argument().isEmpty() || arguments.containsKey(option.argument()));
        List<String> headers = new ArrayList<>(List.of("durable:" + durable));
        arguments.forEach((argument, value) -> headers.add(argument + ":" + value));

        try (StompClient stomp = StompClient.open(STOMP_PORT).connect()) {
            stomp.send("/queue/" + name, "a", headers.toArray(String[]::new));
        }

        assertThat(channel.queueDeclare(name, durable, false, false, arguments).getMessageCount())
                .isEqualTo(1);
        create(
                durable,
                List.of(
                        "--delete-unused-after=10m",
                        "--max-length=7",
                        "--max-bytes=70",
                        "--overflow=reject-publish",
                        "--ttl=1m",
                        "--max-priority=4",
                        "--delivery-limit=3",
                        "--single-active-consumer",
                        "--consumer-timeout=1m",
                        "--retry=1s",
                        "--max-retry=2s",
                        "--dead-letter-exchange=",
                        "--dead-letter-key=" + dead));
        arguments.put("x-max-length", 8);
        assertThat(refusal(connection, other -> other.queueDeclare(name, durable, false, false, arguments)))
                .startsWith("406")
                .contains("x-max-length");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAConsumerThatHoldsAMessageBeyondTheTimeoutLosesItsChannel(boolean durable) throws Exception {
        declare(durable, Map.of("x-consumer-timeout", 4_000));
        Channel committing = connection.createChannel();
        committing.txSelect();
        Inbox prompt = consume(committing, name, false);
        send(channel, "", name, "committed");
        committing.basicAck(prompt.next().getEnvelope().getDeliveryTag(), false);
        committing.txCommit();

        Channel stuck = connection.createChannel();
        CompletableFuture<Throwable> closed = new CompletableFuture<>();
        stuck.addShutdownListener(closed::complete);
        stuck.basicConsume(name, false, Map.of("x-priority", 9), (tag, message) -> {}, tag -> {});
        stuck.basicQos(0);
        send(channel, "", name, "held");

        assertThat(Rabbit.reason(closed.get(WITHIN.toSeconds(), TimeUnit.SECONDS)))
                .startsWith("406")
                .contains("timed out", "4000 ms");
        assertThat(prompt.next().getEnvelope().isRedeliver()).isTrue();
    }

    @Test
    void aQuorumQueueHasTwoPrioritiesAndADeliveryLimitOfTwentyIfItKeepsDeadLetters() throws Exception {
        declare(true, Map.of("x-queue-type", "quorum"));
        publishWithPriorities(0, 4, 5, 9);
        assertThat(drain(channel, name)).containsExactly("5", "9", "0", "4");

        send(channel, "", name, "a");
        assertThat(deliveriesUntilGone(25)).isEqualTo(21);

        name += "-without-letters";
        channel.queueDeclare(name, true, false, false, Map.of("x-queue-type", "quorum"));
        send(channel, "", name, "a");
        assertThat(deliveriesUntilGone(25)).isEqualTo(25);

        name += "-unlimited";
        declare(true, Map.of("x-queue-type", "quorum", "x-delivery-limit", -1));
        send(channel, "", name, "a");
        assertThat(deliveriesUntilGone(25)).isEqualTo(25);
    }

    @Test
    void theDeclarationsOfQueuesThatAnEarlierVersionStoredStillAgree() throws Exception {
        create(true, List.of("--delivery-limit=2", "--dead-letter-queue=" + dead));

        try (StompClient stomp = StompClient.open(STOMP_PORT).connect()) {
            stomp.send(
                    "/queue/" + name,
                    "a",
                    "x-delivery-limit:2",
                    "x-dead-letter-exchange:",
                    "x-dead-letter-routing-key:" + dead);
        }
        channel.queueDeclare(dead, true, false, false, Map.of("x-queue-type", "quorum", "x-delivery-limit", -1));

        assertThat(deliveriesUntilGone(10)).isEqualTo(2);
    }

    private void declare(boolean durable, Map<String, Object> arguments) throws IOException {
        Map<String, Object> all = new HashMap<>(arguments);
        all.putAll(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", dead));
        channel.queueDeclare(name, durable, false, false, all);
    }

    private void create(boolean durable, List<String> flags) {
        List<String> command = new ArrayList<>(List.of("queue", "create", name));
        if (!durable) command.add("--temporary");
        command.addAll(flags);
        node.run(command.toArray(String[]::new)).succeeded();
    }

    private void publishWithPriorities(int... priorities) throws IOException {
        for (int priority : priorities)
            channel.basicPublish(
                    "",
                    name,
                    new AMQP.BasicProperties.Builder().priority(priority).build(),
                    Integer.toString(priority).getBytes(UTF_8));
    }

    /** Gets and requeues the queue's only message, at most {@code most} times. */
    private int deliveriesUntilGone(int most) throws IOException {
        for (int deliveries = 0; deliveries < most; deliveries++) {
            GetResponse next = channel.basicGet(name, false);
            if (next == null) return deliveries;
            channel.basicReject(next.getEnvelope().getDeliveryTag(), true);
        }
        return most;
    }
}
