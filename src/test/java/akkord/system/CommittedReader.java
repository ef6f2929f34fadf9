package akkord.system;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the committed values of a topic, as far as there are any yet. */
final class CommittedReader implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(200);

    private final KafkaConsumer<byte[], String> consumer;
    private final Map<Integer, List<String>> values = new TreeMap<>();

    CommittedReader(String servers, String topic, int partitions) {
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "isolation.level", "read_committed"),
                new ByteArrayDeserializer(),
                new StringDeserializer());
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        for (TopicPartition each : all) values.put(each.partition(), new ArrayList<>());
        consumer.assign(all);
        consumer.seekToBeginning(all);
    }

    /** By partition, in their order; more each time. */
    Map<Integer, List<String>> read() {
        for (ConsumerRecord<byte[], String> record : consumer.poll(POLL))
            values.get(record.partition()).add(record.value());
        return values;
    }

    /** The same with all values that are committed now, however many more are written meanwhile. */
    Map<Integer, List<String>> readToPresentEnd(Duration atMost) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment(), atMost);
        Eventually.holds("all committed records are read", atMost, () -> {
            read();
            return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
        });
        return values;
    }

    /** Whether all that can be read now was read. */
    boolean isAtEnd() {
        return consumer.endOffsets(consumer.assignment()).entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    int count() {
        return values.values().stream().mapToInt(List::size).sum();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
