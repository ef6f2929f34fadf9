package akkord.system;

import static akkord.system.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A compacted partition on nodes 1 and 2 moves to node 3, which copies the start of the log from node 1 and the rest from node 2.
 * Node 2 compacts all the time, and node 1 is never dirty enough. Later it moves back to node 1, which still has its old log. The
 * nodes need {@link CompactedTopic#SOON}.
 */
final class MovedCompactedReplica {

    private static final TopicPartition PARTITION = new TopicPartition("moved", 0);

    /** Leaves node 1 while that is down. */
    private static final TopicPartition LEFT = new TopicPartition("left", 0);

    private static final int FILLERS = 100;
    private static final int FILLER_BYTES = 20_000;
    private static final long PATIENCE_SECONDS = 60;

    private final RunningNode[] nodes;
    private final Admin admin;

    private MovedCompactedReplica(Admin admin, RunningNode... nodes) {
        this.admin = admin;
        this.nodes = nodes;
    }

    static void showsNoAbortedRecordAndNoDeletedKey(RunningNode... nodes) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers(nodes)))) {
            MovedCompactedReplica replica = new MovedCompactedReplica(admin, nodes);
            replica.create();
            replica.abortAndDelete();
            replica.moveAndKillTheSource();
            Map<String, String> moved = replica.latestValues();
            replica.deleteAndMoveBack();
            assertThat(List.of(moved, replica.latestValues()))
                    .containsExactly(
                            Map.of("overwritten", "committed", "next", "committed"),
                            Map.of("overwritten", "committed"));
        }
    }

    private void create() throws Exception {
        setOnNode(1, "log.cleaner.min.cleanable.ratio", "1");
        setOnNode(2, "log.cleaner.min.cleanable.ratio", "0");
        setOnNode(3, "log.cleaner.min.cleanable.ratio", "1");
        NewTopic topic = new NewTopic(PARTITION.topic(), Map.of(0, List.of(1, 2)))
                .configs(Map.of(
                        "cleanup.policy", "compact",
                        "segment.ms", "1",
                        "delete.retention.ms", "0",
                        "min.insync.replicas", "1",
                        "follower.replication.throttled.replicas", "0:3"));
        get(admin.createTopics(List.of(topic, new NewTopic(LEFT.topic(), Map.of(0, List.of(1, 2)))))
                .all());
    }

    /** Returns when node 2 has removed the tombstone, and with it the abort marker before it. */
    private void abortAndDelete() throws Exception {
        try (KafkaProducer<String, String> plain = producer(Map.of());
                KafkaProducer<String, String> transactional = producer(Map.of("transactional.id", "moved"))) {
            transactional.initTransactions();
            get(plain.send(new ProducerRecord<>(LEFT.topic(), "moves")));
            send(plain, "deleted", "old");
            send(plain, "overwritten", "committed");
            transactional.beginTransaction();
            send(transactional, "overwritten", "aborted");
            for (int i = 0; i < FILLERS; i++) plain.send(record("filler-" + i, "x".repeat(FILLER_BYTES)));
            plain.flush();
            transactional.abortTransaction();
            transactional.beginTransaction();
            send(transactional, "next", "committed");
            transactional.flush();
            transactional.commitTransaction();
            delete(plain, "deleted", nodes[1]);
        }
    }

    /** Returns when {@code node} has removed the tombstone. */
    private void delete(KafkaProducer<String, String> producer, String key, RunningNode node) throws Exception {
        long tombstone = send(producer, key, null);
        await(
                "node " + node.nodeId() + " has removed the tombstone",
                () -> {
                    producer.send(record("filler-0", "closes a segment"));
                    List<Long> offsets = storedOffsets(node);
                    return !offsets.contains(tombstone) && offsets.stream().anyMatch(later -> later > tombstone);
                },
                nodes);
    }

    /** Node 1 is a replica again when it starts, so it does not delete its old log as a stray. */
    private void deleteAndMoveBack() throws Exception {
        setOnNode(3, "log.cleaner.min.cleanable.ratio", "0");
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            delete(producer, "next", nodes[2]);
        }
        get(admin.alterPartitionReassignments(Map.of(LEFT, Optional.of(new NewPartitionReassignment(List.of(2)))))
                .all());
        reassign(1);
        nodes[0].restart();
        await(
                "node 1 has deleted the log that moved",
                () -> !Files.exists(nodes[0].partitionFolder(LEFT.topic(), 0)),
                nodes);
        awaitPartition("node 1 leads again", partition -> isLeader(partition, 1));
    }

    private void moveAndKillTheSource() throws Exception {
        setOnNode(3, "follower.replication.throttled.rate", Integer.toString(FILLER_BYTES));
        awaitPartition("node 1 leads", partition -> isLeader(partition, 1));
        reassign(2, 3);
        await("node 3 has the start of the log", () -> storedOffsets(nodes[2]).size() > 3, nodes);
        assertThat(nodes[2].partitionFolder(PARTITION.topic(), 0).resolve("copy-epoch"))
                .isNotEmptyFile();
        nodes[0].kill9();
        assertThat(storedOffsets(nodes[2])).as("in the middle of the copy").hasSizeLessThan(FILLERS);
        setOnNode(3, "follower.replication.throttled.rate", Long.toString(Long.MAX_VALUE));
        awaitPartition("the move has ended", partition -> partition.replicas().size() == 2);
        reassign(3);
        awaitPartition("node 3 leads", partition -> isLeader(partition, 3));
    }

    private Map<String, String> latestValues() {
        List<ConsumerRecord<String, String>> read = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", nodes[2].kafkaServer(), "isolation.level", "read_committed");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
            await(
                    "the end of the log",
                    () -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(read::add);
                        return consumer.position(PARTITION) >= end;
                    },
                    nodes);
        }
        Map<String, String> latest = new HashMap<>();
        for (ConsumerRecord<String, String> one : read) {
            if (one.value() == null) latest.remove(one.key());
            else if (!one.key().startsWith("filler")) latest.put(one.key(), one.value());
        }
        return latest;
    }

    /** Empty while there is no log, or when a segment is written or replaced during the read. */
    private static List<Long> storedOffsets(RunningNode node) {
        if (!Files.exists(node.partitionFolder(PARTITION.topic(), 0))) return List.of();
        try {
            return ReplicaFiles.read(node.partitionFolder(PARTITION.topic(), 0)).stream()
                    .map(ReplicaFiles.Stored::offset)
                    .toList();
        } catch (UncheckedIOException | IndexOutOfBoundsException changing) {
            return List.of();
        }
    }

    private static boolean isLeader(TopicPartitionInfo partition, int node) {
        Node leader = partition.leader();
        return leader != null && leader.id() == node;
    }

    private void awaitPartition(String what, Predicate<TopicPartitionInfo> condition) {
        await(
                what,
                () -> condition.test(admin.describeTopics(Set.of(PARTITION.topic()))
                        .topicNameValues()
                        .get(PARTITION.topic())
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .partitions()
                        .get(0)),
                nodes);
    }

    private void reassign(Integer... replicas) throws Exception {
        get(admin.alterPartitionReassignments(
                        Map.of(PARTITION, Optional.of(new NewPartitionReassignment(List.of(replicas)))))
                .all());
    }

    private void setOnNode(int node, String name, String value) throws Exception {
        get(admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node)),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all());
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", servers(nodes));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static long send(KafkaProducer<String, String> producer, String key, @Nullable String value)
            throws Exception {
        return get(producer.send(record(key, value))).offset();
    }

    private static ProducerRecord<String, String> record(String key, @Nullable String value) {
        return new ProducerRecord<>(PARTITION.topic(), key, value);
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static String servers(RunningNode... nodes) {
        return String.join(
                ",", Arrays.stream(nodes).map(RunningNode::kafkaServer).toList());
    }
}
