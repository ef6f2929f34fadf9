import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * {@code Shares SERVERS TOPIC RECORDS MEMBERS RUNS PID...}: in each run a new share group takes and accepts all records of the topic.
 * Prints the run's number, its records a second, and the CPU microseconds a record of the processes {@code PID...}. Both
 * count from the first fifth of the records on, when all members have their partitions.
 */
public final class Shares {

    private static final long GIVE_UP_NANOS = 300_000_000_000L;

    public static void main(String[] args) throws Exception {
        for (int run = 1; run <= Integer.parseInt(args[4]); run++) System.out.println(run + " " + take(args, "run-" + run));
    }

    private static String take(String[] args, String group) throws Exception {
        long records = Long.parseLong(args[2]);
        int members = Integer.parseInt(args[3]);
        List<String> nodes = Arrays.asList(args).subList(5, args.length);
        startAtEarliest(args[0], group);
        AtomicLong taken = new AtomicLong();
        ExecutorService threads = Executors.newFixedThreadPool(members);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < members; i++) running.add(threads.submit(() -> poll(args[0], args[1], group, taken, records)));
            long first = await(taken, records / 5);
            long begin = System.nanoTime();
            double cpu = Produce.cpuSeconds(nodes);
            long counted = await(taken, records) - first;
            String result = String.format(
                    Locale.ROOT,
                    "%.0f %.2f",
                    counted / ((System.nanoTime() - begin) / 1e9),
                    (Produce.cpuSeconds(nodes) - cpu) * 1e6 / counted);
            for (Future<?> member : running) member.get();
            return result;
        } finally {
            threads.shutdownNow();
        }
    }

    private static void startAtEarliest(String servers, String group) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            var earliest = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(earliest)))
                    .all()
                    .get();
        }
    }

    private static void poll(String servers, String topic, String group, AtomicLong taken, long records) {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "group.id", group);
        try (var member = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            member.subscribe(List.of(topic));
            while (taken.get() < records) taken.addAndGet(member.poll(Duration.ofMillis(200)).count());
        }
    }

    private static long await(AtomicLong taken, long records) throws InterruptedException {
        long begin = System.nanoTime();
        while (taken.get() < records) {
            if (System.nanoTime() - begin > GIVE_UP_NANOS) throw new IllegalStateException("only " + taken + " records");
            Thread.sleep(5);
        }
        return taken.get();
    }
}
