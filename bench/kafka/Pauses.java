import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * {@code Pauses SERVERS TOPIC PARTITIONS PROTOCOL}: eight members read partitions that each get ten records a second. Prints the
 * longest delay of a record, in milliseconds, when a member leaves, when one joins, and when one is killed. With a fifth argument, it
 * is the process of the member that is killed.
 */
public final class Pauses {

    private static final int MEMBERS = 8;
    private static final int INTERVAL_MILLIS = 100;
    private static final int CATCH_UP_MILLIS = 6_000; // a member may learn its assignment only at its next heartbeat
    private static final long GIVE_UP_NANOS = 120_000_000_000L;

    private final String servers;
    private final String topic;
    private final int partitions;
    private final String protocol;
    private final Set<Integer> leaving = ConcurrentHashMap.newKeySet();
    private final LongAccumulator longestMillis = new LongAccumulator(Math::max, 0);

    private Pauses(String[] args) {
        servers = args[0];
        topic = args[1];
        partitions = Integer.parseInt(args[2]);
        protocol = args[3];
    }

    public static void main(String[] args) throws Exception {
        if (args.length == 4) new Pauses(args).measure();
        else {
            new Pauses(args).join(0);
            System.in.read(); // ends with its parent
        }
    }

    private void measure() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process victim = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), "Pauses", servers, topic, "" + partitions, protocol, "member")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        inBackground(this::produce);
        for (int member = 1; member < MEMBERS; member++) join(member);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            while (admin.listGroups().all().get().stream().noneMatch(group -> group.groupId().equals(topic))) Thread.sleep(INTERVAL_MILLIS);
            longestUntil(admin, MEMBERS);
            leaving.add(1);
            long left = longestUntil(admin, MEMBERS - 1);
            join(MEMBERS);
            long joined = longestUntil(admin, MEMBERS);
            victim.destroyForcibly();
            System.out.println(left + " " + joined + " " + longestUntil(admin, MEMBERS - 1));
        }
    }

    private long longestUntil(Admin admin, int members) throws Exception {
        long begin = System.nanoTime();
        while (!isBalanced(admin.describeConsumerGroups(List.of(topic)).all().get().get(topic).members(), members)) {
            if (System.nanoTime() - begin > GIVE_UP_NANOS) throw new IllegalStateException("the group has not settled at " + members);
            Thread.sleep(500);
        }
        Thread.sleep(CATCH_UP_MILLIS);
        return longestMillis.getThenReset();
    }

    private boolean isBalanced(Collection<MemberDescription> group, int members) {
        var counts = group.stream().mapToInt(member -> member.assignment().topicPartitions().size()).summaryStatistics();
        return counts.getCount() == members && counts.getSum() == partitions && counts.getMax() - counts.getMin() <= 1;
    }

    private void produce() {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers);
        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        while (true) {
            for (int partition = 0; partition < partitions; partition++) producer.send(new ProducerRecord<>(topic, partition, null, new byte[10]));
            LockSupport.parkNanos(INTERVAL_MILLIS * 1_000_000L);
        }
    }

    private void join(int member) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", servers, "group.id", topic, "group.protocol", protocol));
        // Records that the killed member has read and not committed come again, and would count as delayed.
        if (member == 0) settings.put("auto.commit.interval.ms", INTERVAL_MILLIS);
        inBackground(() -> {
            try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(topic));
                while (!leaving.contains(member))
                    for (var record : consumer.poll(Duration.ofMillis(INTERVAL_MILLIS)))
                        longestMillis.accumulate(System.currentTimeMillis() - record.timestamp());
            }
        });
    }

    private static void inBackground(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
    }
}
