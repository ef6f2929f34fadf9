import akkord.client.Admin;
import akkord.client.Akkord;
import akkord.client.ConsumerRecord;
import akkord.client.From;
import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.client.TopicConsumer;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.BatchStream;
import akkord.sharding.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * {@code DoorLoad GRPC_SERVER KAFKA_SERVER PID MIB RECORD_BYTES WAY...}: writes the same records to a new topic and reads them back, in
 * each way in turn. The ways are {@code records} and {@code batches} (the gRPC streams), {@code client} (the JVM client) and {@code
 * kafka} (Kafka's client). Prints a line for each: the way, then MiB/s and the CPU seconds a GiB of process {@code PID}, in and out.
 */
public final class DoorLoad {

    private static final int PARTITIONS = 4;
    private static final int BATCH_BYTES = 128 << 10;
    private static final Duration GIVE_UP_AFTER = Duration.ofSeconds(120);
    private static final double TICKS_PER_SECOND = 100; // of /proc, on Linux

    private interface Step {
        void run() throws Exception;
    }

    private final String grpc;
    private final String kafka;
    private final Path stat;
    private final long bytes;
    private final byte[] value;

    private DoorLoad(String[] args) {
        grpc = args[0];
        kafka = args[1];
        stat = Path.of("/proc", args[2], "stat");
        bytes = Long.parseLong(args[3]) << 20;
        value = new byte[Integer.parseInt(args[4])];
        new Random(42).nextBytes(value);
    }

    public static void main(String[] args) throws Exception {
        DoorLoad load = new DoorLoad(args);
        try (AkkordClient node = new AkkordClient(ServerAddress.parse(load.grpc), GIVE_UP_AFTER);
                Admin admin = Akkord.at(load.grpc).admin()) {
            for (int i = 5; i < args.length; i++) {
                String topic = args[i] + "-" + i;
                admin.createTopic(topic, PARTITIONS);
                System.out.println(args[i] + load.inAndOut(args[i], node, topic));
                admin.deleteTopic(topic);
            }
        }
    }

    private String inAndOut(String way, AkkordClient node, String topic) throws Exception {
        return switch (way) {
            case "records" ->
                measured(() -> Load.produce(node::produceStream, topic, bytes, value.length, BATCH_BYTES))
                        + measured(() -> Load.fetch(node, node::fetchStream, topic));
            case "batches" ->
                measured(() -> Load.produce(
                                listener -> new BatchStream(node, topic, listener), topic, bytes, value.length, BATCH_BYTES))
                        + measured(() -> Load.fetch(node, node::fetchBatches, topic));
            case "client" -> measured(() -> produceByClient(topic)) + measured(() -> consumeByClient(topic));
            case "kafka" -> measured(() -> produceByKafka(topic)) + measured(() -> consumeByKafka(topic));
            default -> throw new IllegalArgumentException(way);
        };
    }

    private String measured(Step step) throws Exception {
        double cpuBefore = cpuSeconds();
        long begin = System.nanoTime();
        step.run();
        double seconds = (System.nanoTime() - begin) / 1e9;
        double mib = bytes / (double) (1 << 20);
        return String.format(Locale.ROOT, " %.1f %.2f", mib / seconds, (cpuSeconds() - cpuBefore) * 1024 / mib);
    }

    private double cpuSeconds() throws IOException {
        String line = Files.readString(stat);
        String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    private void produceByClient(String topic) throws InterruptedException {
        try (Producer producer = Akkord.at(grpc).producer()) {
            for (long sent = 0; sent < bytes; sent += value.length) producer.send(ProducerRecord.of(topic, value));
        }
    }

    private void consumeByClient(String topic) throws InterruptedException {
        try (TopicConsumer consumer = Akkord.at(grpc).topicConsumer(topic, From.earliest())) {
            for (long read = 0; read < bytes; ) {
                List<ConsumerRecord> records = consumer.poll(GIVE_UP_AFTER);
                if (records.isEmpty()) throw new IllegalStateException("only " + read + " bytes were read");
                for (ConsumerRecord record : records) read += record.value().length;
            }
        }
    }

    private void produceByKafka(String topic) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", kafka, "batch.size", BATCH_BYTES, "linger.ms", 5);
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (long sent = 0; sent < bytes; sent += value.length)
                producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, value), (written, why) -> {
                    if (why != null) failure.set(why);
                });
        }
        if (failure.get() != null) throw failure.get();
    }

    private void consumeByKafka(String topic) {
        // Closing the consumer waits for its last fetch, which finds no records.
        Map<String, Object> settings = Map.of("bootstrap.servers", kafka, "fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (long read = 0; read < bytes; ) {
                var records = consumer.poll(GIVE_UP_AFTER);
                if (records.isEmpty()) throw new IllegalStateException("only " + read + " bytes were read");
                for (var record : records) read += record.value().length;
            }
        }
    }
}
