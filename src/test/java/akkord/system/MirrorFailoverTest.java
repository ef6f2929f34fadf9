package akkord.system;

import static akkord.system.MirroredCluster.WITHIN;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.MirroredCluster.Line;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three brokers of Apache Kafka under transactional and compacted load are mirrored to three nodes, and members of both clusters are
 * killed. {@code -Dakkord.mirror.kills=N} kills N of each in turn.
 */
@Tag("faults")
@Isolated("six servers")
class MirrorFailoverTest {

    private static final int PARTITIONS = 3;
    private static final int KEYS = 40;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final AtomicInteger commits = new AtomicInteger();
    private final AtomicBoolean isLoading = new AtomicBoolean(true);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    @Test
    void everyCommittedRecordIsAtItsOffsetAndAGroupMovesOverWithoutRepeats() throws Exception {
        try (KafkaBrokers kafka =
                        new KafkaBrokers(folder.resolve("kafka"), 3, List.of("auto.leader.rebalance.enable=false"));
                RunningCluster cluster =
                        RunningCluster.start(folder, 3, "-Dbroker.group.initial.rebalance.delay.ms=0");
                MirroredCluster source = new MirroredCluster(kafka.servers(), Map.of());
                MirroredCluster target = new MirroredCluster(
                        cluster.others().stream().map(RunningNode::kafkaServer).collect(Collectors.joining(",")),
                        Map.of())) {
            kafka.awaitReady();
            awaitBrokers(source);
            source.create("payments", PARTITIONS, 3, Map.of("min.insync.replicas", "2"));
            source.create(
                    "balances",
                    PARTITIONS,
                    3,
                    Map.of(
                            "min.insync.replicas",
                            "2",
                            "cleanup.policy",
                            "compact",
                            "segment.ms",
                            "500",
                            "min.cleanable.dirty.ratio",
                            "0.01"));
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(() -> load(source), task -> new Thread(task, "load").start());
            try {
                Eventually.holds("Kafka to compact", WITHIN, () -> isRunning(load) && hasGaps(source.read("balances")));
                cluster.node(1)
                        .run("mirror", "create", "kafka", "--from", kafka.servers())
                        .succeeded();
                for (int round = 0; round < Integer.getInteger("akkord.mirror.kills", 1); round++)
                    strike(kafka, cluster, source, load, round % 3);
            } finally {
                isLoading.set(false);
            }
            load.get();
            List<String> processed = consume(source, acknowledged.size() / 2, "earliest");

            assertThat(cluster.node(2)
                            .run("mirror", "promote", "kafka", "--wait=2m")
                            .succeeded()
                            .out())
                    .contains("Nothing is missing");

            List<Line> payments = target.read("payments");
            assertThat(payments).isEqualTo(source.read("payments"));
            assertThat(payments)
                    .map(Line::value)
                    .containsAll(acknowledged)
                    .noneMatch(value -> value.startsWith("aborted"));
            assertThat(latest(target.read("balances"))).isEqualTo(latest(source.read("balances")));
            assertThat(cluster.node(3)
                            .run("mirror", "verify", "kafka")
                            .succeeded()
                            .out())
                    .contains("No difference");
            processed.addAll(consume(target, payments.size() - processed.size(), "none"));
            assertThat(processed)
                    .containsExactlyInAnyOrderElementsOf(
                            payments.stream().map(Line::value).toList());
            try (KafkaProducer<String, String> producer = transactional(target)) {
                transact(producer, "here", true);
            }
            Eventually.holds("the new transaction to be readable", WITHIN, () -> target.values("payments")
                    .contains("here-0"));
            followersDiscardWhatTheirLeaderDiscards(cluster, source, target);
        }
    }

    /** The promoted topics have a transaction that Kafka lacks. A topic that begins above offset 0 is new. */
    private static void followersDiscardWhatTheirLeaderDiscards(
            RunningCluster cluster, MirroredCluster source, MirroredCluster target) throws Exception {
        source.create("trimmed", 1, 3, Map.of());
        source.write("trimmed", "deleted", "kept");
        source.admin
                .deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer = transactional(source)) {
            transact(producer, "there", true);
        }
        RunningNode node = cluster.node(2);
        node.run("mirror", "create", "again", "--from", source.servers, "--existing-topics")
                .succeeded();
        Eventually.holds("the divergence to be reported", WITHIN, () -> node.run("mirror", "describe", "again")
                .out()
                .contains("diverged"));

        Eventually.holds("all partitions to be realigned and promoted", WITHIN, () -> {
            node.run("mirror", "resume", "again", "--discard");
            return node.run("mirror", "promote", "again", "--wait=30s").exitCode() == 0;
        });
        awaitInSync(target, "payments", "balances", "trimmed");
        cluster.node(1).kill9();

        assertThat(target.read("payments")).isEqualTo(source.read("payments"));
        assertThat(target.read("trimmed")).isEqualTo(source.read("trimmed"));
        assertThat(latest(target.read("balances"))).isEqualTo(latest(source.read("balances")));
    }

    private static void awaitBrokers(MirroredCluster source) {
        Eventually.holds(
                "three brokers",
                WITHIN,
                () -> source.admin.describeCluster().nodes().get().size() == 3);
    }

    private void strike(
            KafkaBrokers kafka,
            RunningCluster cluster,
            MirroredCluster source,
            CompletableFuture<Void> load,
            int member)
            throws Exception {
        awaitCommits(load);
        kafka.kill9(member);
        RunningNode node = cluster.node(member + 1).kill9();
        awaitCommits(load);
        kafka.start(member);
        node.restart();
        kafka.awaitReady();
        awaitInSync(source, "payments", "balances");
    }

    private static void awaitInSync(MirroredCluster cluster, String... topics) {
        Eventually.holds(
                "all replicas to be in sync at " + cluster.servers,
                WITHIN,
                () -> cluster.admin.describeTopics(List.of(topics)).allTopicNames().get().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(partition -> partition.isr().size() == 3));
    }

    private void awaitCommits(CompletableFuture<Void> load) {
        int enough = commits.get() + 15;
        Eventually.holds("more transactions", WITHIN, () -> isRunning(load) && commits.get() >= enough);
    }

    /** Throws the load's failure. */
    private static boolean isRunning(CompletableFuture<Void> load) {
        if (load.isDone())
            throw new AssertionError(
                    "the load has ended",
                    load.handle((ended, failure) -> failure).join());
        return true;
    }

    /** A transaction leaves one offset free for its marker, and an aborted one a few more. */
    private static boolean hasGaps(List<Line> balances) {
        return !balances.isEmpty() && balances.get(0).offset() > 10;
    }

    private static Map<String, Line> latest(List<Line> lines) {
        Map<String, Line> latest = new HashMap<>();
        lines.forEach(line -> latest.put(line.key(), line));
        latest.values().removeIf(line -> line.value() == null);
        return latest;
    }

    private static KafkaProducer<String, String> transactional(MirroredCluster cluster) {
        KafkaProducer<String, String> producer = cluster.producer(
                Map.of("transactional.id", "payer", "compression.type", "zstd", "max.block.ms", "120000"));
        producer.initTransactions();
        return producer;
    }

    /** A transaction that fails has an unknown outcome, and the next producer ends it. */
    private void load(MirroredCluster source) {
        int number = 0;
        boolean endsWell = false;
        for (int failures = 0; !endsWell; failures++) {
            try (KafkaProducer<String, String> producer = transactional(source)) {
                while (isLoading.get()) {
                    boolean commit = ++number % 4 != 0;
                    List<String> values = transact(producer, (commit ? "paid" : "aborted") + number, commit);
                    if (commit) acknowledged.addAll(values);
                    commits.incrementAndGet();
                }
                endsWell = true;
            } catch (KafkaException failed) {
                if (failures > 20) throw failed;
            }
        }
    }

    private static List<String> transact(KafkaProducer<String, String> producer, String name, boolean commit) {
        List<String> values = IntStream.range(0, 2 * PARTITIONS)
                .mapToObj(index -> name + "-" + index)
                .toList();
        producer.beginTransaction();
        for (int index = 0; index < values.size(); index++) {
            String value = values.get(index);
            producer.send(new ProducerRecord<>("payments", index % PARTITIONS, value, value));
            producer.send(new ProducerRecord<>(
                    "balances", "account-" + Math.floorMod(value.hashCode(), KEYS), index == 0 ? null : value));
        }
        producer.flush();
        if (commit) producer.commitTransaction();
        else producer.abortTransaction();
        return values;
    }

    /** Reads at least so many records in the group, and commits its position in every partition. */
    private static List<String> consume(MirroredCluster cluster, int count, String reset) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                cluster.consumer(Map.of("group.id", "billing", "auto.offset.reset", reset, "max.poll.records", "20"))) {
            consumer.subscribe(List.of("payments"));
            Eventually.holds(count + " records", WITHIN, () -> {
                for (int polls = 0; polls < 50 && values.size() < count; polls++)
                    for (ConsumerRecord<String, String> one : consumer.poll(Duration.ofMillis(50)))
                        values.add(one.value());
                return values.size() >= count;
            });
            consumer.assignment().forEach(consumer::position);
            consumer.commitSync();
        }
        return values;
    }
}
