package akkord.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Members of one group, one after the other, that make of the records of a topic those of another one, with the group's offsets in
 * the same transactions (KIP-447). Every third transaction comes to nothing.
 */
final class CopyingGroup {

    private static final int PARTITIONS = 2;
    private static final int RECORDS = 300;
    private static final Duration A_MOMENT = Duration.ofMillis(200);
    private static final Duration POLL = Duration.ofMillis(100);

    private final SharedNode node;
    private final String protocol;
    private final String in;
    private final String out;

    /** @param protocol by which members are in the group */
    CopyingGroup(SharedNode node, String protocol) {
        this.node = node;
        this.protocol = protocol;
        this.in = "copied-" + protocol;
        this.out = "copy-" + protocol;
    }

    void copiesEachRecordOnce() {
        node.reference().ask("create", in, PARTITIONS);
        node.reference().ask("create", out, 1);
        fill();
        try (KafkaProducer<String, String> first = producer(protocol + "-1");
                KafkaProducer<String, String> second = producer(protocol + "-2")) {
            int copied = copyWithTwoMembers(first, second);
            assertThat(copied).isEqualTo(RECORDS);
            second.beginTransaction();
            second.send(new ProducerRecord<>(in, "one more"));
            second.flush();
            second.commitTransaction();
        }
        assertThat(readCommitted()).hasSize(RECORDS).doesNotHaveDuplicates();
        assertThat(node.node()
                        .run("consume", in, "--group", in, "--max", "1")
                        .succeeded()
                        .out())
                .as("what a member over gRPC goes on with")
                .isEqualTo("one more\n");
    }

    private int copyWithTwoMembers(KafkaProducer<String, String> first, KafkaProducer<String, String> second) {
        KafkaConsumer<String, String> one = member();
        int copied = 0;
        for (int number = 1; copied < RECORDS / 3; number++) copied += copy(one, first, number % 3 != 0);
        ConsumerRecords<String, String> last = some(one);
        first.beginTransaction();
        send(last, first);
        ConsumerGroupMetadata formerly = one.groupMetadata();
        first.sendOffsetsToTransaction(behind(last), formerly);
        one.close();

        try (KafkaConsumer<String, String> two = member()) {
            assertThatThrownBy(() -> two.committed(last.partitions(), A_MOMENT))
                    .as("a transaction is open")
                    .isInstanceOf(TimeoutException.class);
            first.commitTransaction();
            copied += last.count();
            assertThat(offsets(two.committed(last.partitions()))).isEqualTo(offsets(behind(last)));

            while (two.assignment().isEmpty()) two.poll(POLL);
            goBack(two);
            first.beginTransaction();
            assertThatThrownBy(() -> first.sendOffsetsToTransaction(behind(last), formerly))
                    .as("it is a member no more")
                    .isInstanceOf(CommitFailedException.class);
            first.abortTransaction();
            for (int number = 1; copied < RECORDS; number++) copied += copy(two, second, number % 3 != 0);
        }
        return copied;
    }

    private void fill() {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.server()), new StringSerializer(), new StringSerializer())) {
            for (int number = 0; number < RECORDS; number++)
                producer.send(new ProducerRecord<>(in, number % PARTITIONS, null, "r" + number));
        }
    }

    private KafkaProducer<String, String> producer(String transactionalId) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.server(), "transactional.id", transactionalId),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private KafkaConsumer<String, String> member() {
        KafkaConsumer<String, String> member = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        node.server(),
                        "group.id",
                        in,
                        "group.protocol",
                        protocol,
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        "false",
                        "max.poll.records",
                        "20"),
                new StringDeserializer(),
                new StringDeserializer());
        member.subscribe(List.of(in));
        return member;
    }

    /** @return how many records count */
    private int copy(KafkaConsumer<String, String> from, KafkaProducer<String, String> by, boolean commits) {
        ConsumerRecords<String, String> records = some(from);
        by.beginTransaction();
        send(records, by);
        by.sendOffsetsToTransaction(behind(records), from.groupMetadata());
        if (commits) {
            by.commitTransaction();
            return records.count();
        }
        by.abortTransaction();
        goBack(from);
        return 0;
    }

    private static ConsumerRecords<String, String> some(KafkaConsumer<String, String> member) {
        ConsumerRecords<String, String> records = member.poll(POLL);
        while (records.isEmpty()) records = member.poll(POLL);
        return records;
    }

    private void send(ConsumerRecords<String, String> records, KafkaProducer<String, String> by) {
        for (ConsumerRecord<String, String> record : records)
            by.send(new ProducerRecord<>(out, record.value().toUpperCase(Locale.ROOT)));
    }

    private static Map<TopicPartition, OffsetAndMetadata> behind(ConsumerRecords<String, String> records) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (ConsumerRecord<String, String> record : records)
            offsets.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        return offsets;
    }

    private static Map<TopicPartition, Long> offsets(Map<TopicPartition, OffsetAndMetadata> committed) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        committed.forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        return offsets;
    }

    private static void goBack(KafkaConsumer<String, String> member) {
        member.committed(member.assignment()).forEach((partition, offset) -> {
            if (offset == null) member.seekToBeginning(List.of(partition));
            else member.seek(partition, offset);
        });
    }

    private List<String> readCommitted() {
        TopicPartition partition = new TopicPartition(out, 0);
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> reader = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.server(), "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer())) {
            reader.assign(List.of(partition));
            reader.seekToBeginning(List.of(partition));
            long end = reader.endOffsets(List.of(partition)).get(partition);
            while (reader.position(partition) < end) reader.poll(POLL).forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
