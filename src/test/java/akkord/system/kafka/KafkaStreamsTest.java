package akkord.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application of Kafka Streams with state, of which an instance is killed, counts each record once. */
@Tag("faults")
class KafkaStreamsTest {

    private static final int PARTITIONS = 4;
    private static final int HALF = 1_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @RegisterExtension
    static final SharedNode SHARED = new SharedNode(
            "-Dbroker.group.initial.rebalance.delay.ms=500",
            "-Dbroker.group.streams.initial.rebalance.delay.ms=500",
            // what state is restored from is compacted all the time
            "-Dbroker.log.roll.ms=300",
            "-Dbroker.log.cleaner.min.cleanable.ratio=0",
            "-Dbroker.log.cleaner.backoff.ms=100");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"streams", "classic"})
    void eachRecordCountsOnceThoughAnInstanceIsKilled(String protocol) {
        String topic = "orders-" + protocol;
        SHARED.reference().ask("create", topic, PARTITIONS);
        for (String output : List.of("-counts", "-sums")) SHARED.reference().ask("create", topic + output, 1);
        try (StreamsInstance killed = start("a", topic, protocol);
                StreamsInstance other = start("b", topic, protocol)) {
            await("both run", other, () -> killed.isRunning() && other.isRunning());
            if (protocol.equals("streams")) toolsTellWhoRunsWhat(topic, other);
            produce(topic, 0, HALF);
            await("half is counted", other, () -> sum(topic + "-counts") == HALF);
            produce(topic, HALF, 2 * HALF);
            killed.kill();

            await("all is counted", other, () -> sum(topic + "-counts") >= 2 * HALF);
            long all = 2L * HALF * (2 * HALF - 1) / 2;
            await("all is summed up", other, () -> sum(topic + "-sums") >= all);
            assertThat(sum(topic + "-counts")).isEqualTo(2 * HALF);
            assertThat(sum(topic + "-sums")).isEqualTo(all);
        }
    }

    private StreamsInstance start(String name, String topic, String protocol) {
        return StreamsInstance.start(
                folder.resolve(name),
                topic,
                "bootstrap.servers=" + SHARED.server(),
                "application.id=totals-" + protocol,
                "group.protocol=" + protocol,
                "processing.guarantee=exactly_once_v2",
                "num.stream.threads=2",
                // a classic member is waited for until then if it is killed before it has beaten three times
                "session.timeout.ms=10000",
                "heartbeat.interval.ms=500");
    }

    /** An instance runs before it has its tasks, and a task has no owner while it moves there. */
    private static void toolsTellWhoRunsWhat(String topic, StreamsInstance application) {
        KafkaTools kafka = new KafkaTools(SHARED.server());
        assertThat(kafka.tool("streams.StreamsGroupCommand", "--list")
                        .succeeded()
                        .lines())
                .contains("totals-streams");
        await(
                "each partition has an owner",
                application,
                () -> SHARED.node()
                                .run("group", "describe", "totals-streams")
                                .succeeded()
                                .out()
                                .lines()
                                .filter(line -> line.matches(topic + " .*") && !line.endsWith("nobody"))
                                .count()
                        == PARTITIONS);
        await(
                "Kafka's tool shows each partition",
                application,
                () -> kafka
                                .tool("streams.StreamsGroupCommand", "--describe", "--group", "totals-streams")
                                .succeeded()
                                .lines()
                                .stream()
                                .filter(line -> line.matches("totals-streams +" + topic + " .*"))
                                .count()
                        == PARTITIONS);
    }

    private static void produce(String topic, int from, int to) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", SHARED.server()), new StringSerializer(), new StringSerializer())) {
            for (int value = from; value < to; value++)
                producer.send(new ProducerRecord<>(topic, (char) ('a' + value % 3) + "" + value % 10, "" + value));
        }
    }

    /** Of the last values of all keys in that topic, as far as their transactions are committed. */
    private static long sum(String topic) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", SHARED.server(), "isolation.level", "read_committed");
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, Long> last = new HashMap<>();
        try (KafkaConsumer<String, String> reader =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(partition));
            reader.seekToBeginning(List.of(partition));
            long end = reader.endOffsets(List.of(partition)).get(partition);
            while (reader.position(partition) < end)
                reader.poll(Duration.ofMillis(100))
                        .forEach(record -> last.put(record.key(), Long.parseLong(record.value())));
        }
        return last.values().stream().mapToLong(Long::longValue).sum();
    }

    private static void await(String what, StreamsInstance application, BooleanSupplier condition) {
        try {
            Eventually.holds(what, PATIENCE, condition::getAsBoolean);
        } catch (AssertionError timeout) {
            throw new AssertionError(timeout.getMessage() + "\n" + application.log(), timeout);
        }
    }
}
