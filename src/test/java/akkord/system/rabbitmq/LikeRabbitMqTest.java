package akkord.system.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.rabbitmq.Comparison.Step;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded sequences of operations give the same responses, messages and counts at RabbitMQ and at Akkord. docs/reference/rabbitmq.md lists the
 * intended differences. {@code -Dakkord.rabbitmq.seeds=N} runs more sequences, from {@code -Dakkord.rabbitmq.seed=N} on.
 */
@Tag("faults")
@Execution(ExecutionMode.SAME_THREAD)
class LikeRabbitMqTest {

    private static final int STEPS = 60;
    private static final int AMQP_PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();

    private static RabbitMq rabbitMq;
    private static RunningNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        rabbitMq = new RabbitMq(folder.resolve("rabbitmq"));
        node = RunningNode.start(folder.resolve("node"), "--amqp-port=" + AMQP_PORT, "--stomp-port=" + STOMP_PORT);
    }

    @AfterAll
    static void stop() {
        if (rabbitMq != null) rabbitMq.close();
        if (node != null) node.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("akkord.rabbitmq.seed", 1);
        return LongStream.range(first, first + Long.getLong("akkord.rabbitmq.seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anAmqpClientSeesTheSame(long seed) throws Exception {
        try (Comparison<AmqpClient> both =
                new Comparison<>(new AmqpClient(rabbitMq.amqpPort), new AmqpClient(AMQP_PORT))) {
            AmqpSteps steps = new AmqpSteps(seed, both.rabbitMq);
            for (Step<AmqpClient> step : steps.first()) both.run(step);
            for (int count = 0; count < STEPS; count++) both.run(steps.next());
            for (String queue : steps.queues()) {
                String last;
                do last = both.run(steps.get(queue, true));
                while (last.contains(" left "));
            }
        }
        assertThat(node.logTail()).doesNotContain(" ERROR ");
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aStompClientSeesTheSame(long seed) throws Exception {
        String exchange = StompSteps.exchange(seed);
        try (Comparison<StompSession> both = new Comparison<>(
                new StompSession(rabbitMq.stompPort, rabbitMq.amqpPort, exchange),
                new StompSession(STOMP_PORT, AMQP_PORT, exchange))) {
            StompSteps steps = new StompSteps(seed, both.rabbitMq);
            for (Step<StompSession> step : steps.first()) both.run(step);
            for (int count = 0; count < STEPS; count++) both.run(steps.next());
        }
        assertThat(node.logTail()).doesNotContain(" ERROR ");
    }

    @Test
    void aDrainThatIsKilledLosesNoMessageAndTheMessagesCanGoBack(@TempDir Path folder) throws Exception {
        String rabbit = "amqp://127.0.0.1:" + rabbitMq.amqpPort;
        String akkord = "amqp://mover:any@127.0.0.1:" + AMQP_PORT;
        Path file = Files.writeString(folder.resolve("definitions.json"), """
   {"queues": [{"name": "moved", "vhost": "/", "durable": true, "arguments": {"x-max-length": 500, "x-overflow": "reject-publish"}}]}""");
        node.run("queue", "import", file.toString()).succeeded();
        String[] drain = {"queue", "drain", "--from=" + rabbit, "--to=" + akkord, "--definitions=" + file};
        List<String> sent = IntStream.range(0, 700).mapToObj(Integer::toString).toList();
        try (var atRabbit = Rabbit.factory(rabbitMq.amqpPort).newConnection();
                var atAkkord = Rabbit.factory(AMQP_PORT).newConnection()) {
            Channel source = atRabbit.createChannel();
            Channel destination = atAkkord.createChannel();
            source.queueDeclare("moved", true, false, false, Map.of("x-queue-type", "quorum"));
            source.queueBind("moved", "amq.direct", "order.new");
            source.confirmSelect();
            var properties = new AMQP.BasicProperties.Builder()
                    .correlationId("c")
                    .userId("guest")
                    .headers(Map.of("x-delay", 3_600_000, "CC", List.of("other")))
                    .build();
            for (String body : sent) source.basicPublish("amq.direct", "order.new", properties, body.getBytes(UTF_8));
            source.waitForConfirmsOrDie();

            // The full queue stops the command in the middle of a batch.
            Process killed = Akkord.command(List.of(drain))
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("drain.log").toFile())
                    .start();
            try {
                Eventually.holds(
                        "the destination is full",
                        Rabbit.WITHIN,
                        () -> !killed.isAlive() || destination.messageCount("moved") == 500);
            } finally {
                killed.destroyForcibly().waitFor();
            }
            Eventually.holds(
                    "the source has its messages back", Rabbit.WITHIN, () -> source.messageCount("moved") >= 200);
            // A publish that the node has yet to refuse would take the room of the first get, out of order.
            Eventually.holds(
                    "the node has only the test's connection",
                    Rabbit.WITHIN,
                    () -> node.run("exchange", "connections")
                                    .succeeded()
                                    .out()
                                    .lines()
                                    .filter(line -> line.contains("AMQP 0-9-1"))
                                    .count()
                            == 1);
            GetResponse first = destination.basicGet("moved", true);
            assertThat(first.getEnvelope().getExchange() + " "
                            + first.getEnvelope().getRoutingKey() + " "
                            + first.getProps().getCorrelationId())
                    .isEqualTo("amq.direct order.new c");
            assertThat(first.getProps().getHeaders())
                    .containsKeys("x-original-user-id", "CC", "x-delay")
                    .doesNotContainKey("BCC");
            List<String> arrived = new ArrayList<>(List.of(Rabbit.text(first.getBody())));
            arrived.addAll(Rabbit.drain(destination, "moved"));

            assertThat(Akkord.run(drain).succeeded().out()).contains("the source has 0 ready");
            Akkord.Outcome back =
                    Akkord.run("queue", "drain", "--from=" + akkord, "--to=" + rabbit, "moved", "missing");
            assertThat(back.exitCode()).isOne();
            assertThat(back.err()).contains("missing: failed at the source", "no queue 'missing'");
            arrived.addAll(Rabbit.drain(source, "moved"));

            assertThat(arrived.stream().distinct()).containsExactlyElementsOf(sent);
            assertThat(arrived).hasSizeLessThanOrEqualTo(sent.size() + 200);
            assertThat(destination.messageCount("moved")).isZero();
        }
    }

    @Test
    void aDrainKeepsAbsentHeadersAbsentAndEmptyOnesEmpty() throws Exception {
        try (var atRabbit = Rabbit.factory(rabbitMq.amqpPort).newConnection();
                var atAkkord = Rabbit.factory(AMQP_PORT).newConnection()) {
            Channel source = atRabbit.createChannel();
            Channel destination = atAkkord.createChannel();
            for (Channel each : List.of(source, destination)) each.queueDeclare("bare", true, false, false, Map.of());
            List<AMQP.BasicProperties> sent = List.of(
                    new AMQP.BasicProperties(),
                    new AMQP.BasicProperties.Builder().messageId("m").build(),
                    new AMQP.BasicProperties.Builder().headers(Map.of()).build());
            source.confirmSelect();
            for (var properties : sent) source.basicPublish("", "bare", properties, new byte[0]);
            source.waitForConfirmsOrDie();

            Akkord.run(
                            "queue",
                            "drain",
                            "--from=amqp://127.0.0.1:" + rabbitMq.amqpPort,
                            "--to=amqp://127.0.0.1:" + AMQP_PORT,
                            "bare")
                    .succeeded();

            for (var properties : sent)
                assertThat(destination.basicGet("bare", true).getProps()).isEqualTo(properties);
        }
    }
}
