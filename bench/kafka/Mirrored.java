import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The clients of {@code bench/run mirror}.
 *
 * <pre>
 * create SOURCE (TOPIC PARTITIONS)...
 * copy SOURCE TARGET TOPIC TOPIC-THERE MIB NODE-PID COPIER-PID   prints MiB/s, and CPU seconds a GiB
 * lag SOURCE TARGET TOPIC MIRRORMAKERS-RATE SECONDS              prints median and 99th percentile in ms, and the load in MiB/s
 * many SOURCE TARGET TOPIC PARTITIONS                            ends when each partition has a copied record
 * </pre>
 */
public final class Mirrored {

    private static final int RECORD_BYTES = 1024;
    private static final int RECORDS_PER_MIB = (1 << 20) / RECORD_BYTES;
    private static final int PARTITIONS = 4;
    private static final long PATIENCE_NANOS = 600_000_000_000L;

    public static void main(String[] words) throws Exception {
        switch (words[0]) {
            case "create" -> {
                for (int at = 2; at < words.length; at += 2) create(words[1], words[at], Integer.parseInt(words[at + 1]));
            }
            case "copy" -> copy(words[1], words[2], words[3], words[4], Integer.parseInt(words[5]), Long.parseLong(words[6]), Long.parseLong(words[7]));
            case "lag" -> lag(words[1], words[2], words[3], 1.5 * Double.parseDouble(words[4]), Integer.parseInt(words[5]));
            case "many" -> many(words[1], words[2], words[3], Integer.parseInt(words[4]));
            default -> throw new IllegalArgumentException(words[0]);
        }
    }

    private static Admin admin(String servers) {
        return Admin.create(Map.of("bootstrap.servers", servers));
    }

    private static KafkaProducer<byte[], byte[]> producer(String servers) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "batch.size", 131072, "linger.ms", 5),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static void create(String servers, String topic, int partitions) throws Exception {
        try (Admin admin = admin(servers)) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1))).all().get();
            await(admin, topic, partitions, 0);
        }
    }

    private static byte[] value() {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        return value;
    }

    private static void write(String servers, String topic, int partitions, long records) {
        byte[] value = value();
        try (KafkaProducer<byte[], byte[]> producer = producer(servers)) {
            for (long sent = 0; sent < records; sent++)
                producer.send(new ProducerRecord<>(topic, (int) (sent % partitions), null, value));
        }
    }

    private static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count).mapToObj(number -> new TopicPartition(topic, number)).toList();
    }

    private static void await(Admin admin, String topic, int partitions, long records) throws InterruptedException {
        Map<TopicPartition, OffsetSpec> ends =
                partitions(topic, partitions).stream().collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest()));
        ExecutionException last = null;
        for (long began = System.nanoTime(); System.nanoTime() - began < PATIENCE_NANOS; Thread.sleep(20)) {
            try {
                if (admin.listOffsets(ends).all().get().values().stream().mapToLong(end -> end.offset()).sum() >= records) return;
            } catch (ExecutionException notYet) {
                last = notYet;
            }
        }
        throw new IllegalStateException(topic + " does not get " + records + " records", last);
    }

    /** The copier is frozen while the backlog is written, so that the copy has the machine and the source to itself. */
    private static void copy(String source, String target, String topic, String there, int mib, long node, long copier) throws Exception {
        long warm = (long) mib * RECORDS_PER_MIB / 4;
        long records = (long) mib * RECORDS_PER_MIB;
        try (Admin admin = admin(target)) {
            write(source, topic, PARTITIONS, warm);
            await(admin, there, PARTITIONS, warm);
            signal("-STOP", copier);
            write(source, topic, PARTITIONS, records);
            double cpuBefore = cpuSeconds(node, copier);
            long began = System.nanoTime();
            signal("-CONT", copier);
            await(admin, there, PARTITIONS, warm + records);
            double seconds = (System.nanoTime() - began) / 1e9;
            System.out.printf("%.0f %.2f%n", mib / seconds, (cpuSeconds(node, copier) - cpuBefore) * 1024 / mib);
        }
    }

    private static void signal(String signal, long pid) throws Exception {
        new ProcessBuilder("bash", "-c", "kill " + signal + " " + pid).inheritIO().start().waitFor();
    }

    private static double cpuSeconds(long... pids) {
        return LongStream.of(pids)
                .distinct()
                .mapToDouble(pid -> ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
                .sum();
    }

    /**
     * One partition is sampled, so that the consumer takes little of the machine. The first third is for warming up. The source stamps the
     * records, so that their wait in the producer's buffer does not count.
     */
    private static void lag(String source, String target, String topic, double mibPerSecond, int seconds) throws Exception {
        try (Admin admin = admin(source)) {
            AlterConfigOp stamp = new AlterConfigOp(new ConfigEntry("message.timestamp.type", "LogAppendTime"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(stamp))).all().get();
        }
        Map<String, Object> settings = Map.of("bootstrap.servers", target);
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions(topic, 1));
            consumer.position(new TopicPartition(topic, 0));
            long began = System.nanoTime();
            CompletableFuture<Long> sent = CompletableFuture.supplyAsync(() -> paced(source, topic, mibPerSecond, seconds));
            List<Long> lags = new ArrayList<>();
            while (!sent.isDone())
                for (ConsumerRecord<byte[], byte[]> one : consumer.poll(Duration.ofMillis(100)))
                    if (System.nanoTime() - began > seconds * 1e9 / 3) lags.add(System.currentTimeMillis() - one.timestamp());
            Collections.sort(lags);
            System.out.printf(
                    "%d %d %d%n", lags.get(lags.size() / 2), lags.get(lags.size() * 99 / 100), sent.get() / RECORDS_PER_MIB / seconds);
        }
    }

    private static long paced(String source, String topic, double mibPerSecond, int seconds) {
        byte[] value = value();
        long sent = 0;
        try (KafkaProducer<byte[], byte[]> producer = producer(source)) {
            producer.partitionsFor(topic);
            for (long began = System.nanoTime(), now = began; now - began < seconds * 1e9; now = System.nanoTime()) {
                if (sent > (now - began) / 1e9 * mibPerSecond * RECORDS_PER_MIB) LockSupport.parkNanos(500_000);
                else producer.send(new ProducerRecord<>(topic, (int) (sent++ % PARTITIONS), null, value));
            }
        }
        return sent;
    }

    private static void many(String source, String target, String topic, int partitions) throws Exception {
        create(source, topic, partitions);
        write(source, topic, partitions, partitions);
        try (Admin admin = admin(target)) {
            await(admin, topic, partitions, partitions);
        }
    }
}
