package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.Debian;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * New idempotent producers, of librdkafka and Java, meet a leader that stops: each has several batches under way, of which
 * the first are refused. On one topic, batches wait to be recompressed.
 */
@Tag("faults")
class PlannedStopTest {

    private static final String KCAT = "/usr/bin/kcat";
    private static final List<String> TOPICS = List.of("plain", "recompressed");
    private static final int RECORDS = 40;
    private static final int VALUE_LENGTH = 200;
    private static final int KCATS = 4;
    private static final long BETWEEN_RECORDS_NANOS = 2_000_000;
    private static final long STALL_NANOS = 300_000_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final AtomicInteger producers = new AtomicInteger();
    private final Map<String, Collection<String>> acknowledged = new ConcurrentHashMap<>();
    private volatile boolean over;

    @Test
    void whatWasAcknowledgedIsThereOnceAndInOrderAfterALeaderHasStoppedAndTheNextOneHasStalled() throws Exception {
        Debian.needs("kcat", KCAT);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (RunningCluster cluster = RunningCluster.start(folder, 3);
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers(cluster)))) {
            createTopics(admin);
            List<Future<?>> working = new ArrayList<>();
            for (String topic : TOPICS) {
                acknowledged.put(topic, ConcurrentHashMap.newKeySet());
                for (int i = 0; i < KCATS; i++)
                    working.add(threads.submit(() -> oneAfterTheOther(topic, this::kcat, cluster)));
                working.add(threads.submit(() -> oneAfterTheOther(topic, this::java, cluster)));
            }
            awaitProducers(working.size());

            cluster.node(1).terminate();
            int next = awaitAnotherLeader(admin);
            RunningCluster.signal(cluster.node(next), "STOP");
            Pause.ofNanos(STALL_NANOS);
            RunningCluster.signal(cluster.node(next), "CONT");
            assertThat(cluster.node(1).awaitExitCode()).isZero();
            awaitProducers(working.size());
            over = true;
            for (Future<?> one : working) one.get();

            for (String topic : TOPICS) compare(topic, cluster.node(2));
        } finally {
            over = true;
            threads.shutdownNow();
        }
    }

    private static String servers(RunningCluster cluster) {
        return String.join(
                ",", cluster.others().stream().map(RunningNode::kafkaServer).toList());
    }

    private static void createTopics(Admin admin) throws Exception {
        Map<Integer, List<Integer>> ledByTheFirst = Map.of(0, List.of(1, 2, 3));
        NewTopic plain = new NewTopic(TOPICS.get(0), ledByTheFirst).configs(Map.of("min.insync.replicas", "2"));
        NewTopic recompressed = new NewTopic(TOPICS.get(1), ledByTheFirst)
                .configs(Map.of("min.insync.replicas", "2", "compression.type", "gzip"));
        admin.createTopics(List.of(plain, recompressed)).all().get();
    }

    /** As many as there are at a time have begun since. */
    private void awaitProducers(int count) {
        int before = producers.get();
        Eventually.holds("producers begin", ReplicatedTopic.HEALED_WITHIN, () -> producers.get() >= before + 2 * count);
    }

    private static int awaitAnotherLeader(Admin admin) {
        AtomicInteger leader = new AtomicInteger();
        Eventually.holds("another leader", ReplicatedTopic.HEALED_WITHIN, () -> {
            var described = admin.describeTopics(TOPICS).allTopicNames().get();
            leader.set(described.get(TOPICS.get(0)).partitions().get(0).leader().id());
            return leader.get() > 1;
        });
        return leader.get();
    }

    private interface OneProducer {
        /** Returns when all records are acknowledged. */
        void write(String topic, String name, String servers) throws Exception;
    }

    private Void oneAfterTheOther(String topic, OneProducer producer, RunningCluster cluster) throws Exception {
        while (!over) {
            String name = "producer" + producers.incrementAndGet();
            producer.write(topic, name, servers(cluster));
            acknowledged.get(topic).add(name);
        }
        return null;
    }

    private void kcat(String topic, String name, String servers) throws Exception {
        Path log = folder.resolve(name + ".log");
        List<String> command = List.of(KCAT, "-P", "-b", servers, "-t", topic, "-p", "0");
        List<String> settings =
                List.of("-X", "enable.idempotence=true", "-X", "linger.ms=0", "-X", "batch.num.messages=2");
        Process kcat = new ProcessBuilder(
                        Stream.concat(command.stream(), settings.stream()).toList())
                .redirectOutput(log.toFile())
                .redirectErrorStream(true)
                .start();
        try (Writer records = kcat.outputWriter()) {
            for (int i = 0; i < RECORDS; i++) {
                records.write(value(name, i) + "\n");
                records.flush();
                Pause.ofNanos(BETWEEN_RECORDS_NANOS);
            }
        }
        assertThat(kcat.waitFor()).isZero();
        assertThat(Files.readString(log)).doesNotContain("Delivery failed", "Fatal error");
    }

    private void java(String topic, String name, String servers) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "linger.ms", 0, "batch.size", VALUE_LENGTH);
        List<Future<?>> acknowledgements = new ArrayList<>();
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++)
                acknowledgements.add(producer.send(new ProducerRecord<>(topic, 0, null, value(name, i))));
            for (Future<?> acknowledgement : acknowledgements) acknowledgement.get();
        }
    }

    private static String value(String producer, int number) {
        return producer + " " + number + " " + "x".repeat(VALUE_LENGTH);
    }

    private void compare(String topic, RunningNode reader) {
        Map<String, List<Integer>> written = reader.run(
                        "consume", topic, "--from-beginning", "--format", "%v\\n", "--quiet")
                .out()
                .lines()
                .map(value -> value.split(" "))
                .collect(Collectors.groupingBy(
                        value -> value[0],
                        Collectors.mapping(value -> Integer.parseInt(value[1]), Collectors.toList())));
        List<Integer> all = IntStream.range(0, RECORDS).boxed().toList();
        assertThat(written.keySet()).containsExactlyInAnyOrderElementsOf(acknowledged.get(topic));
        assertThat(written)
                .as("numbers of each producer of the topic %s", topic)
                .allSatisfy(
                        (producer, numbers) -> assertThat(numbers).as(producer).isEqualTo(all));
    }
}
