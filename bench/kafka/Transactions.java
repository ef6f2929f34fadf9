import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * {@code Transactions SERVERS TOPIC PARTITIONS PRODUCERS RECORDS SECONDS [RATE]}: each producer commits one transaction of so many records
 * of 1 KiB after the other; prints commits a second, and within how many milliseconds half of all commits were answered and 99 of
 * 100. The first quarter of the time is to warm up. With a RATE the producers together begin only so many transactions a second,
 * at random times.
 */
public final class Transactions {

    private static final int RECORD_BYTES = 1024;

    public static void main(String[] args) throws Exception {
        int partitions = Integer.parseInt(args[2]);
        int producers = Integer.parseInt(args[3]);
        int records = Integer.parseInt(args[4]);
        long seconds = Long.parseLong(args[5]);
        long periodNanos = args.length > 6 ? producers * 1_000_000_000L / Long.parseLong(args[6]) : 0;
        ExecutorService threads = Executors.newFixedThreadPool(producers);
        List<Future<List<Long>>> running = new ArrayList<>();
        for (int number = 0; number < producers; number++) {
            String id = args[1] + "-" + number;
            running.add(threads.submit(() -> commit(args[0], args[1], id, partitions, records, seconds, periodNanos)));
        }
        List<Long> nanos = new ArrayList<>();
        try {
            for (Future<List<Long>> one : running) nanos.addAll(one.get());
        } finally {
            threads.shutdownNow();
        }
        long[] sorted = nanos.stream().mapToLong(Long::longValue).toArray();
        Arrays.sort(sorted);
        System.out.printf(
                Locale.ROOT,
                "%.0f %.2f %.2f%n",
                sorted.length / (seconds * 0.75),
                sorted[sorted.length / 2] / 1e6,
                sorted[sorted.length * 99 / 100] / 1e6);
    }

    /** @return how long each commit took */
    private static List<Long> commit(
            String servers, String topic, String id, int partitions, int records, long seconds, long periodNanos)
            throws InterruptedException {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", servers);
        settings.put("transactional.id", id);
        settings.put("linger.ms", "0");
        byte[] value = new byte[RECORD_BYTES];
        Random random = new Random(id.hashCode());
        random.nextBytes(value);
        List<Long> nanos = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            long counted = System.nanoTime() + seconds * 250_000_000;
            long end = counted + seconds * 750_000_000;
            long period = System.nanoTime();
            for (long now = 0; now < end; now = System.nanoTime()) {
                TimeUnit.NANOSECONDS.sleep(period + (long) (random.nextDouble() * periodNanos) - System.nanoTime());
                period += periodNanos;
                producer.beginTransaction();
                for (int i = 0; i < records; i++)
                    producer.send(new ProducerRecord<>(topic, i % partitions, null, value));
                producer.flush();
                long before = System.nanoTime();
                producer.commitTransaction();
                long after = System.nanoTime();
                if (before > counted) nanos.add(after - before);
            }
        }
        return nanos;
    }
}
