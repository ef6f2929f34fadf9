package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A tiered topic of one partition with segments of 1 MiB, used through Kafka's clients. A record's key is its number. */
record TieredTopic(String servers, Admin admin, String name) {

    static final Duration PATIENCE = Duration.ofMinutes(2);

    /** A segment holds about a hundred. */
    static final String VALUE = "x".repeat(10_000);

    /** The options of a node that make it upload and delete without delay. */
    static List<String> quickly() {
        return List.of(
                "-Dakkord.store.check-interval=100ms",
                "-Dakkord.store.retry-interval=100ms",
                "-Dakkord.store.delete-delay=300ms",
                "-Dakkord.store.claim-interval=1s",
                "-Dakkord.store.lag-warning=1s",
                "-Dakkord.store.snapshot-interval=0",
                "-Dakkord.store.chunk-size=256KiB",
                "-Dakkord.store.manifest-interval=500ms");
    }

    TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    TieredTopic create(int replicas, String... settings) throws Exception {
        Map<String, String> config = new HashMap<>(
                Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "0"));
        for (int i = 0; i < settings.length; i += 2) config.put(settings[i], settings[i + 1]);
        admin.createTopics(List.of(new NewTopic(name, 1, (short) replicas).configs(config)))
                .all()
                .get();
        return this;
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", servers, "batch.size", 50_000));
        config.putAll(more);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Sends the records {@code [from, below)} and waits for their acknowledgements. */
    void send(KafkaProducer<String, String> producer, int from, int below) throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (int i = from; i < below; i++) sent.add(producer.send(new ProducerRecord<>(name, "" + i, VALUE)));
        for (Future<?> one : sent) one.get();
    }

    TieredTopic write(int from, int below) throws Exception {
        try (var producer = producer(Map.of())) {
            send(producer, from, below);
        }
        return this;
    }

    long offset(OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(partition(), which))
                .partitionResult(partition())
                .get()
                .offset();
    }

    TieredTopic awaitRemoteBelow(long offset) {
        Eventually.holds(
                "the local log of " + name + " begins at " + offset + " or above",
                PATIENCE,
                () -> offset(OffsetSpec.earliestLocal()) >= offset);
        return this;
    }

    /** The committed records from {@code from} to the end. */
    List<ConsumerRecord<String, String>> read(long from) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", servers, "isolation.level", "read_committed", "auto.offset.reset", "none");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition()));
            consumer.seek(partition(), from);
            long end = consumer.endOffsets(List.of(partition())).get(partition());
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (consumer.position(partition()) < end) {
                assertThat(System.nanoTime() - deadline)
                        .as("the read of %s ends", name)
                        .isNegative();
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            }
            assertThat(records.stream().allMatch(record -> record.value().equals(VALUE)))
                    .isTrue();
            return records;
        }
    }

    List<Integer> keys(long from) {
        return read(from).stream().map(record -> Integer.valueOf(record.key())).toList();
    }

    static List<Integer> numbers(int from, int below) {
        return IntStream.range(from, below).boxed().toList();
    }

    String id() throws Exception {
        return admin.describeTopics(List.of(name))
                .allTopicNames()
                .get()
                .get(name)
                .topicId()
                .toString();
    }
}
