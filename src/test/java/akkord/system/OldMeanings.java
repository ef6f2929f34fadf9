package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.amqp.Rabbit;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Data that 0.3.0 stores or evaluates otherwise than later releases: a binding with a narrow number, a quorum queue without its type,
 * and a live query with an open window and the division of integers.
 */
record OldMeanings(RunningNode node, LevelFourData.Doors doors, ClusterContents cluster) {

    private static final Map<String, Object> SIZE = Map.of("size", 3);
    private static final Map<String, Object> QUORUM = Map.of("x-queue-type", "quorum", "x-consumer-timeout", 60_000);

    void write() throws Exception {
        try (Connection connection = Rabbit.factory(doors.amqp()).newConnection()) {
            declare(connection.createChannel());
        }
        tick(5, 50);
        node.run(
                        "sql",
                        "CREATE LIVE QUERY quarters WITH (lateness = '0 s', idle = '36500 days') AS SELECT sum(s / 4) AS n"
                                + " FROM tumble(ticks, s * 1000, interval '40 seconds') GROUP BY window_end")
                .succeeded();
        awaitQuarters("1");
    }

    /** The program that made the queue and its binding can declare them again, and remove the binding. */
    void checkQueue() throws Exception {
        try (Connection connection = Rabbit.factory(doors.amqp()).newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            send(channel, "bound");
            declare(channel);
            channel.queueUnbind("sized", "amq.headers", "", SIZE);
            send(channel, "unbound");
            Rabbit.send(channel, "", "sized", "last");
            channel.waitForConfirmsOrDie();
            Eventually.holds("the messages are ready", PATIENCE, () -> channel.messageCount("sized") >= 2);
            assertThat(Rabbit.drain(channel, "sized")).containsExactly("bound", "last");
        }
    }

    /** The window of 50 is open, and 7 is late. Today's division keeps the fraction. */
    void checkLiveQuery() {
        tick(7, 70, 90);
        LevelFourData.resumeInTodaysDialect(node, "quarters");
        tick(130);
        awaitQuarters("1", "30", "22.5");
    }

    private static void declare(Channel channel) throws Exception {
        channel.queueDeclare("sized", true, false, false, QUORUM);
        channel.queueBind("sized", "amq.headers", "", SIZE);
    }

    private static void send(Channel channel, String body) throws Exception {
        channel.basicPublish(
                "amq.headers",
                "",
                new AMQP.BasicProperties.Builder().headers(SIZE).build(),
                body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    private void tick(int... seconds) {
        String lines = IntStream.of(seconds)
                .mapToObj(second -> "{\"s\":" + second + "}\n")
                .collect(Collectors.joining());
        node.run(lines.getBytes(UTF_8), "produce", "ticks").succeeded();
    }

    private void awaitQuarters(String... sums) {
        Eventually.holds(
                "the windows are written",
                PATIENCE,
                () -> cluster.values("quarters").size() >= sums.length);
        assertThat(cluster.values("quarters"))
                .containsExactlyElementsOf(
                        Stream.of(sums).map(sum -> "{\"n\":" + sum + "}").toList());
    }
}
