package akkord.system.kafka.client;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes in transactions with Kafka's producers, which have names here, and reads with or without what is not committed. */
final class Transactions implements AutoCloseable {

    private static final long READ_MILLIS_MAX = 30_000;

    private final String bootstrap;
    private final Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
    private final Set<String> open = new HashSet<>();

    Transactions(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    /** Starts a producer. */
    void init(String name, String transactionalId) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("transactional.id", transactionalId);
        settings.put("max.block.ms", "30000");
        // none of these tests waits for that
        settings.put("transaction.timeout.ms", "600000");
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producers.put(name, producer);
        producer.initTransactions();
    }

    /** Begins a transaction unless one is open. @return the offset */
    List<?> write(String name, String topic, int partition, String value) throws Exception {
        KafkaProducer<String, String> producer = begun(name);
        return List.of(producer.send(new ProducerRecord<>(topic, partition, null, value))
                .get(READ_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .offset());
    }

    private KafkaProducer<String, String> begun(String name) {
        KafkaProducer<String, String> producer = producers.get(name);
        if (open.add(name)) producer.beginTransaction();
        return producer;
    }

    void end(String name, boolean commits) {
        open.remove(name);
        if (commits) producers.get(name).commitTransaction();
        else producers.get(name).abortTransaction();
    }

    /** Reads that many records as a member of a group, and writes them elsewhere in the transaction that commits their offsets. */
    void copy(String name, String from, String to, String group, int count) throws Exception {
        KafkaProducer<String, String> producer = begun(name);
        Properties settings = reader("read_committed");
        settings.put("group.id", group);
        settings.put("max.poll.records", "1");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(from));
            Map<TopicPartition, OffsetAndMetadata> read = new HashMap<>();
            long deadline = System.currentTimeMillis() + READ_MILLIS_MAX;
            for (int copied = 0; copied < count; ) {
                if (System.currentTimeMillis() > deadline) throw new IllegalStateException("only " + copied + " came");
                for (ConsumerRecord<String, String> record : Reading.poll(consumer)) {
                    producer.send(new ProducerRecord<>(to, record.partition(), null, record.value()));
                    read.put(new TopicPartition(from, record.partition()), new OffsetAndMetadata(record.offset() + 1));
                    copied++;
                }
            }
            sendOffsets(producer, read, consumer, group);
        }
    }

    /** Older clients know the group by its name only, newer ones only by who its member is. */
    private static void sendOffsets(
            KafkaProducer<String, String> producer,
            Map<TopicPartition, OffsetAndMetadata> read,
            KafkaConsumer<String, String> consumer,
            String group)
            throws ReflectiveOperationException {
        Method newest = null;
        for (Method method : KafkaProducer.class.getMethods())
            if (method.getName().equals("sendOffsetsToTransaction")
                    && (newest == null || method.getParameterTypes()[1] != String.class)) newest = method;
        boolean byName = newest.getParameterTypes()[1] == String.class;
        Object reader =
                byName ? group : KafkaConsumer.class.getMethod("groupMetadata").invoke(consumer);
        newest.invoke(producer, read, reader);
    }

    /** @return the values up to the end that such a reader sees */
    List<String> read(String topic, int partition, String isolation) throws Exception {
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(reader(isolation), new StringDeserializer(), new StringDeserializer())) {
            TopicPartition from = new TopicPartition(topic, partition);
            consumer.assign(List.of(from));
            consumer.seekToBeginning(List.of(from));
            long end = consumer.endOffsets(List.of(from)).get(from);
            List<String> read = new ArrayList<>();
            long deadline = System.currentTimeMillis() + READ_MILLIS_MAX;
            while (consumer.position(from) < end) {
                if (System.currentTimeMillis() > deadline) throw new IllegalStateException("only " + read + " came");
                for (ConsumerRecord<String, String> record : Reading.poll(consumer)) read.add(record.value());
            }
            return read;
        }
    }

    private Properties reader(String isolation) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("isolation.level", isolation);
        // closing a consumer waits for its last fetch
        settings.put("fetch.max.wait.ms", "20");
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        return settings;
    }

    @Override
    public void close() {
        producers.values().forEach(producer -> producer.close());
    }
}
