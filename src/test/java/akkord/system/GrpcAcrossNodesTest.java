package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.Earliest;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.Latest;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.Released;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes, each of which leads half of every topic: what is asked over gRPC at one of them must not depend on which. */
@Timeout(60)
class GrpcAcrossNodesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int LARGE_BYTES = 5 << 20;
    private static final Start EARLIEST =
            Start.newBuilder().setEarliest(Earliest.getDefaultInstance()).build();
    private static final Start LATEST =
            Start.newBuilder().setLatest(Latest.getDefaultInstance()).build();

    @TempDir
    static Path folder;

    private static RunningCluster cluster;
    private static AkkordClient client;

    @BeforeAll
    static void start() {
        cluster = RunningCluster.start(folder, 2, "-Dbroker.group.initial.rebalance.delay.ms=0");
        client = new AkkordClient(ServerAddress.parse(cluster.node(1).server()), PATIENCE);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aGroupThatBeginsAtTheLatestRecordIsGivenWhatIsWrittenWhileNobodyReads() throws Exception {
        create("latest", 2);
        produce("latest", 0, "before");
        produce("latest", 1, "before");
        try (var first = join("late", "latest")) {
            next(first, ConsumeResponse.SayCase.ASSIGNED);
        }
        produce("latest", 0, "a");
        produce("latest", 1, "b");
        try (var second = join("late", "latest")) {
            assertThat(records(second, 2)).containsExactlyInAnyOrder("a", "b");
        }
    }

    @Test
    void aGroupThatBeginsAtTheLatestRecordReadsNewPartitionsOfItsTopicsFromTheirStart() throws Exception {
        create("growing", 1);
        produce("growing", 0, "before");
        try (var first = join("growers", "growing")) {
            next(first, ConsumeResponse.SayCase.ASSIGNED);
        }
        grow("growing", 3);
        produce("growing", 1, "a");
        produce("growing", 2, "b");
        try (var second = join("growers", "growing")) {
            assertThat(records(second, 2)).containsExactlyInAnyOrder("a", "b");
        }
    }

    @Test
    void aQueueThatBeginsAtTheLatestRecordTakesNewPartitionsOfItsTopicsFromTheirStart() throws Exception {
        create("jobs", 1);
        produce("jobs", 0, "before");
        try (QueueStream first = QueueStream.join(client, LATEST, "workers", "jobs", 500)) {
            RunningCluster.await("the group has begun", () -> {
                produce("jobs", 0, "now");
                return !takenByNow(first).isEmpty();
            });
        }
        grow("jobs", 3);
        produce("jobs", 1, "a");
        produce("jobs", 2, "b");
        try (QueueStream second = QueueStream.join(client, LATEST, "workers", "jobs", 500)) {
            Set<String> taken = new HashSet<>();
            RunningCluster.await("the records of both new partitions", () -> {
                taken.addAll(takenByNow(second));
                return taken.containsAll(List.of("a:1", "b:1"));
            });
        }
    }

    @Test
    void soDoesAShareConsumerAtTheKafkaPort() throws Exception {
        create("chores", 1);
        try (KafkaShareConsumer<byte[], byte[]> consumer = shareConsumer("helpers", "chores")) {
            List<String> taken = new ArrayList<>();
            RunningCluster.await("the group has begun", () -> {
                produce("chores", 0, "now");
                consumer.poll(Duration.ofMillis(100)).forEach(record -> taken.add(text(record.value())));
                return !taken.isEmpty();
            });
        }
        grow("chores", 3);
        produce("chores", 1, "a");
        produce("chores", 2, "b");
        Set<String> taken = new HashSet<>();
        try (KafkaShareConsumer<byte[], byte[]> consumer = shareConsumer("helpers", "chores")) {
            RunningCluster.await("the records of both new partitions", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> taken.add(text(record.value())));
                return taken.containsAll(List.of("a", "b"));
            });
        }
    }

    @Test
    void aMemberIsGivenLargeRecordsOfPartitionsThatAnotherNodeLeads() throws Exception {
        create("large", 2, Map.of("max.message.bytes", "" + 2 * LARGE_BYTES));
        String large = "x".repeat(LARGE_BYTES);
        produce("large", 0, large);
        produce("large", 1, large);
        try (var member = join("lifters", "large", EARLIEST)) {
            assertThat(records(member, 2)).containsExactly(large, large);
        }
    }

    @Test
    void aMemberWhoseOffsetIsNotThereBeginsAnew() throws Exception {
        create("short", 2);
        produce("short", 0, "a");
        produce("short", 1, "b");
        for (int partition = 0; partition < 2; partition++)
            client.call(
                    GroupsMethods.SET_OFFSETS,
                    SetGroupOffsetsRequest.newBuilder()
                            .setName("strayed")
                            .addOffsets(NewGroupOffset.newBuilder()
                                    .setTopic("short")
                                    .setPartition(partition)
                                    .setOffset(1_000))
                            .build());
        try (var member = join("strayed", "short", EARLIEST)) {
            assertThat(records(member, 2)).containsExactlyInAnyOrder("a", "b");
        }
    }

    /** It has read two records of the former topic: the third of the new one is not the next. */
    @Test
    void aTopicThatIsMadeAnewWhileAMemberReadsItIsReadFromItsStart() throws Exception {
        create("remade", 1);
        try (var member = join("remakers", "remade")) {
            next(member, ConsumeResponse.SayCase.ASSIGNED);
            produce("remade", 0, "a");
            produce("remade", 0, "b");
            assertThat(records(member, 2)).containsExactly("a", "b");
            client.call(
                    TopicsMethods.DELETE,
                    DeleteTopicRequest.newBuilder().setName("remade").build());
            create("remade", 1);
            produce("remade", 0, "c");
            produce("remade", 0, "d");
            produce("remade", 0, "e");
            next(member, ConsumeResponse.SayCase.REVOKED);
            member.say(ConsumeRequest.newBuilder()
                    .setReleased(Released.getDefaultInstance())
                    .build());
            Set<String> values = new HashSet<>();
            while (!values.containsAll(List.of("c", "d", "e"))) values.addAll(records(member, 1));
        }
    }

    @Test
    void aMemberIsToldOfWhatCannotBeReadAndGivenTheRest() throws Exception {
        create("damaged", 2);
        produce("damaged", 0, "a");
        produce("damaged", 1, "b");
        damage("damaged", 1);
        try (var member = join("told", "damaged", EARLIEST)) {
            List<String> values = new ArrayList<>();
            List<Integer> unreadable = new ArrayList<>();
            while (values.isEmpty() || unreadable.isEmpty())
                for (PartitionRecords part : next(member, ConsumeResponse.SayCase.RECORDS)
                        .getRecords()
                        .getPartitionsList()) {
                    part.getRecordsList()
                            .forEach(record -> values.add(record.getValue().toStringUtf8()));
                    if (part.hasError()) unreadable.add(part.getPartition());
                }
            assertThat(values).containsExactly("a");
            assertThat(unreadable).containsExactly(1);
        }
    }

    @Test
    void aTransactionGoesOnAtAnyNodeAndNothingIsWrittenTwice() throws Exception {
        create("moved", 2);
        try (AkkordClient other =
                new AkkordClient(ServerAddress.parse(cluster.node(2).server()), PATIENCE)) {
            OneTransaction transaction = OneTransaction.begin(client, "mover")
                    .write(client, "moved", 0, "a")
                    .write(client, "moved", 1, "b")
                    .writeAgain(other)
                    .write(other, "moved", 0, "c")
                    .writeAgain(client)
                    .commitOffset(other, "movers", Assigned.getDefaultInstance(), "moved", 7);
            assertThat(cluster.node(1).run("consume", "moved").out()).isEmpty();

            transaction.commit(other);
            transaction.commit(client);

            assertThat(cluster.node(2).run("consume", "moved").succeeded().out().lines())
                    .containsExactlyInAnyOrder("a", "b", "c");
            assertThat(cluster.node(1).run("group", "describe", "movers").out()).containsPattern("moved +0 +7");
        }
    }

    @Test
    void whatAMemberHasReadCountsOnlyIfWhatItWroteOfItCanBeRead() throws Exception {
        create("raw", 1);
        create("cooked", 1);
        produce("raw", 0, "egg");
        for (boolean commits : new boolean[] {false, true})
            try (var member = join("cooks", "raw", EARLIEST)) {
                Assigned assigned =
                        next(member, ConsumeResponse.SayCase.ASSIGNED).getAssigned();
                assertThat(records(member, 1)).containsExactly("egg");
                OneTransaction transaction = OneTransaction.begin(client, "cook")
                        .write(client, "cooked", 0, commits + " egg")
                        .commitOffset(client, "cooks", assigned, "raw", 1);
                if (commits) transaction.commit(client);
                else transaction.abort(client);
            }
        assertThat(cluster.node(1).run("consume", "cooked").succeeded().out()).isEqualTo("true egg\n");
        assertThat(cluster.node(1).run("group", "describe", "cooks").out()).containsPattern("raw +0 +1 +1 +0");
    }

    /** Changes the last byte of what was written, at the node that has it. */
    private static void damage(String topic, int partition) throws IOException {
        Path segment = Path.of("00000000000000000000.log");
        Path file = Stream.of(cluster.node(1), cluster.node(2))
                .map(node -> node.partitionFolder(topic, partition).resolve(segment))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
            long last = log.length() - 1;
            while (last > 0 && byteAt(log, last) == 0) last--;
            log.seek(last);
            log.write('!');
        }
    }

    private static int byteAt(RandomAccessFile file, long position) throws IOException {
        file.seek(position);
        return file.read();
    }

    private static List<String> takenByNow(QueueStream stream) {
        try {
            return stream.takenByNow();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean takes(String topic, int partition, String value) {
        try {
            client.call(
                    ProducerMethods.PRODUCE,
                    ProduceRequest.newBuilder()
                            .setTopic(topic)
                            .setPartition(partition)
                            .addRecords(NewRecord.newBuilder().setValue(ByteString.copyFromUtf8(value)))
                            .build());
            return true;
        } catch (ServerRefusedException beingOpened) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(byte[] value) {
        return new String(value, StandardCharsets.UTF_8);
    }

    private static KafkaShareConsumer<byte[], byte[]> shareConsumer(String group, String topic) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", cluster.node(1).kafkaServer());
        settings.put("group.id", group);
        KafkaShareConsumer<byte[], byte[]> consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void create(String topic, int partitions) throws InterruptedException {
        create(topic, partitions, Map.of());
    }

    private static void create(String topic, int partitions, Map<String, String> config) throws InterruptedException {
        client.call(
                TopicsMethods.CREATE,
                CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(partitions)
                        .setReplicationFactor(1)
                        .putAllConfig(config)
                        .build());
    }

    private static void grow(String topic, int partitions) throws InterruptedException {
        client.call(
                TopicsMethods.ADD_PARTITIONS,
                AddPartitionsRequest.newBuilder()
                        .setName(topic)
                        .setTotal(partitions)
                        .build());
    }

    /** Another node may still be opening a partition that was just made. */
    private static void produce(String topic, int partition, String value) {
        RunningCluster.await(topic + "-" + partition + " takes a record", () -> takes(topic, partition, value));
    }

    private static AnswerStream<ConsumeRequest, ConsumeResponse> join(String group, String topic) {
        return join(group, topic, LATEST);
    }

    private static AnswerStream<ConsumeRequest, ConsumeResponse> join(String group, String topic, Start start) {
        return client.consume(JoinConsumers.newBuilder()
                .setGroup(group)
                .addTopics(topic)
                .setStart(start)
                .build());
    }

    private static ConsumeResponse next(
            AnswerStream<ConsumeRequest, ConsumeResponse> stream, ConsumeResponse.SayCase kind)
            throws InterruptedException {
        while (true) {
            ConsumeResponse answer = stream.next();
            assertThat(answer).as("the stream goes on").isNotNull();
            if (answer.getSayCase() == kind) return answer;
        }
    }

    private static List<String> records(AnswerStream<ConsumeRequest, ConsumeResponse> stream, int count)
            throws InterruptedException {
        List<String> values = new ArrayList<>();
        while (values.size() < count)
            for (PartitionRecords part :
                    next(stream, ConsumeResponse.SayCase.RECORDS).getRecords().getPartitionsList())
                for (FetchedRecord record : part.getRecordsList())
                    values.add(record.getValue().toStringUtf8());
        return values;
    }
}
