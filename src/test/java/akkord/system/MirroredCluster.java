package akkord.system;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One side of a mirror, Akkord or Apache Kafka, as Kafka's Java client sees it. */
final class MirroredCluster implements AutoCloseable {

    static final Duration WITHIN = Duration.ofSeconds(180);

    /** A record with its place. */
    record Line(int partition, long offset, long timestamp, String key, String value) {}

    final String servers;
    final Admin admin;
    private final Map<String, Object> common = new HashMap<>();

    MirroredCluster(String servers, Map<String, String> security) {
        this.servers = servers;
        common.putAll(security);
        common.put("bootstrap.servers", servers);
        admin = Admin.create(common);
    }

    /** Returns when one broker knows all partitions. */
    void create(String topic, int partitions, int replicas, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) replicas).configs(settings)))
                .all()
                .get();
        awaitTopic(topic, partitions);
    }

    void awaitTopic(String topic, int partitions) {
        Eventually.holds("topic " + topic + " to have " + partitions + " partitions at " + servers, WITHIN, () -> {
            try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
                return consumer.partitionsFor(topic).size() == partitions;
            }
        });
    }

    KafkaProducer<String, String> producer(Map<String, String> more) {
        Map<String, Object> all = new HashMap<>(common);
        all.putAll(more);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, String> more) {
        Map<String, Object> all = new HashMap<>(common);
        all.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                "false",
                "allow.auto.create.topics",
                "false",
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                "50"));
        all.putAll(more);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    /** Writes each value to partition 0 in a batch of its own, with itself as the key. */
    void write(String topic, String... values) throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", "lz4", "linger.ms", "0"))) {
            for (String value : values)
                producer.send(new ProducerRecord<>(topic, 0, value, value)).get();
        }
    }

    /** The committed records, by partition and offset. */
    List<Line> read(String topic) {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            List<TopicPartition> partitions = new ArrayList<>();
            // The broker that this consumer asks may not know a new topic yet.
            Eventually.holds("topic " + topic + " to be known at " + servers, WITHIN, () -> {
                consumer.partitionsFor(topic)
                        .forEach(one -> partitions.add(new TopicPartition(topic, one.partition())));
                return !partitions.isEmpty();
            });
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<Line> lines = new ArrayList<>();
            Eventually.holds("the end of " + topic + " at " + servers, WITHIN, () -> {
                for (ConsumerRecord<String, String> one : consumer.poll(Duration.ofMillis(50)))
                    lines.add(new Line(one.partition(), one.offset(), one.timestamp(), one.key(), one.value()));
                return partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
            });
            lines.sort(Comparator.comparing(Line::partition).thenComparing(Line::offset));
            return lines;
        }
    }

    List<String> values(String topic) {
        return read(topic).stream().map(Line::value).toList();
    }

    long offset(String topic, OffsetSpec which) throws Exception {
        TopicPartition first = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(first, which))
                .partitionResult(first)
                .get()
                .offset();
    }

    /** Waits until partition 0 ends where the source's does. */
    void awaitCopyOf(MirroredCluster source, String topic) throws Exception {
        long end = source.offset(topic, OffsetSpec.latest());
        Eventually.holds(
                topic + " to be copied up to offset " + end,
                WITHIN,
                () -> admin.listTopics().names().get().contains(topic) && offset(topic, OffsetSpec.latest()) == end);
    }

    void commit(String group, String topic, OffsetAndMetadata offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset))
                .all()
                .get();
    }

    /** Of partition 0; the largest offset if there is none. */
    OffsetAndMetadata committed(String group, String topic) throws Exception {
        OffsetAndMetadata offset = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(topic, 0));
        return offset == null ? new OffsetAndMetadata(Long.MAX_VALUE) : offset;
    }

    void awaitCommitted(String group, String topic, long offset) {
        Eventually.holds(
                "group " + group + " to be at offset " + offset,
                WITHIN,
                () -> committed(group, topic).offset() == offset);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
