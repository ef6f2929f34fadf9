package akkord.system.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.rabbitmq.Comparison.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded sequences of operations give the same responses, messages and counts at RabbitMQ and at Akkord. docs/rabbitmq.md lists the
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
}
