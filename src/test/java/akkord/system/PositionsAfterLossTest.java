package akkord.system;

import static akkord.system.http.Http.numbers;
import static akkord.system.sql.LiveScenario.sql;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.client.From;
import akkord.client.GroupConsumer;
import akkord.client.ShareConsumer;
import akkord.client.Subscription;
import akkord.client.TopicConsumer;
import akkord.client.TransactionalProducer;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.system.client.Polls;
import akkord.system.http.Events;
import akkord.system.http.Http;
import akkord.system.http.RestConsumer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Readers of every kind get to offset 40. A power failure then cuts the log at offset 20, and it grows to 60. Each reader must go on at
 * offset 20.
 */
class PositionsAfterLossTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String ORDERS = "orders";
    private static final String BACKED_UP = "backed-up";
    /** Does not grow again. */
    private static final String SHORT = "short";

    /** The values of the records that take the lost offsets. */
    private static final List<Integer> AT_LOST_OFFSETS = numbers(200, 220);

    @TempDir
    static Path folder;

    private static RunningNode node;
    private static Http http;
    private static TopicConsumer runningConsumer;
    private static String eventId;

    @BeforeAll
    static void readThenLoseRecords() throws Exception {
        node = RunningNode.start(
                folder.resolve("node"),
                "-Dakkord.durability=page-cache",
                "-Dbroker.log.flush.offset.checkpoint.interval.ms=3600000",
                "-Dbroker.group.initial.rebalance.delay.ms=0");
        http = new Http(node.server());
        Map<String, Long> keptBytes = new HashMap<>();
        for (String topic : List.of(ORDERS, BACKED_UP, SHORT)) {
            node.run("topic", "create", topic, "--partitions", "1").succeeded();
            http.produce(topic, 0, 0, 20);
            keptBytes.put(topic, NodeFiles.lastSegmentBytes(node, topic));
            http.produce(topic, 0, 100, 120);
        }
        readWithCommands();
        readWithJvmClient();
        commitInTransactionWithoutEpoch();
        readOverHttp();

        node.kill9();
        keptBytes.forEach((topic, bytes) -> NodeFiles.loseTail(node, topic, bytes));
        node.restart();
        http = new Http(node.server());
        http.produce(ORDERS, 0, 200, 240);
        http.produce(BACKED_UP, 0, 200, 240);
    }

    @AfterAll
    static void stop() {
        if (runningConsumer != null) runningConsumer.close();
        node.close();
    }

    private static void readWithCommands() {
        sql(node, "CREATE LIVE QUERY copied WITH (start = 'earliest') AS SELECT _value AS n FROM orders");
        node.run("consume", ORDERS, "--group", "command", "--max", "40").succeeded();
        for (String group : List.of("reset", "kafka", "self-fetching"))
            node.run("group", "reset", group, ORDERS, "--to", "latest", "--create")
                    .succeeded();
        node.run("group", "reset", "restored", BACKED_UP, "--to", "latest", "--create")
                .succeeded();
        awaitCopied(40);
        sql(node, "PAUSE LIVE QUERY copied");
    }

    private static void readWithJvmClient() throws InterruptedException {
        try (GroupConsumer member = member("jvm")) {
            Polls.values(40, member::poll);
            assertThat(member.commit()).isTrue();
        }
        try (GroupConsumer member = member("jvm-transaction");
                TransactionalProducer producer =
                        akkord.client.Akkord.at(node.server()).transactionalProducer("jvm")) {
            Polls.values(40, member::poll);
            assertThat(producer.commit(member)).isTrue();
        }
        try (ShareConsumer member = shareMember()) {
            Polls.values(1, member::poll);
        }
        Eventually.holds(
                "the share group is reset, once its member has left",
                PATIENCE,
                () -> node.run("group", "reset", "shared", ORDERS, "--to", "latest")
                                .exitCode()
                        == 0);
        runningConsumer = akkord.client.Akkord.at(node.server()).topicConsumer(ORDERS, From.earliest());
        Polls.values(40, runningConsumer::poll);
    }

    private static void commitInTransactionWithoutEpoch() throws InterruptedException {
        try (AkkordClient client = grpc()) {
            Transaction begun = client.call(
                            TransactionsMethods.BEGIN,
                            BeginTransactionRequest.newBuilder()
                                    .setTransactionalId("grpc")
                                    .build())
                    .getTransaction();
            Transaction withOffsets = client.call(
                            TransactionsMethods.COMMIT_OFFSETS,
                            CommitTransactionOffsetsRequest.newBuilder()
                                    .setTransaction(begun)
                                    .setGroup("grpc-transaction")
                                    .addPositions(Position.newBuilder()
                                            .setTopic(ORDERS)
                                            .setOffset(40))
                                    .build())
                    .getTransaction();
            client.call(
                    TransactionsMethods.COMMIT,
                    CommitTransactionRequest.newBuilder()
                            .setTransaction(withOffsets)
                            .build());
        }
    }

    private static void readOverHttp() throws IOException {
        try (RestConsumer member = RestConsumer.of(http, "http-member").subscribe(ORDERS);
                RestConsumer assigned = assignedOverHttp();
                Events events = http.events("/topics/orders/stream?from=beginning")) {
            for (RestConsumer consumer : List.of(member, assigned)) {
                consumer.take(40);
                http.post(consumer.base() + "/offsets", "").succeeded();
            }
            events.records(40);
            eventId = events.lastId();
        }
    }

    @Test
    void theConsumeCommandGoesOnWhereTheLogWasCut() {
        String printed = node.run("consume", ORDERS, "--group", "command", "--max", "20")
                .succeeded()
                .out();
        assertThat(printed.lines().map(Integer::valueOf)).isEqualTo(AT_LOST_OFFSETS);
        assertThat(node.run("consume", ORDERS, "--group", "command", "--max", "1")
                        .succeeded()
                        .out())
                .as("its next commit has the new epoch")
                .isEqualTo("220\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jvm", "jvm-transaction", "grpc-transaction", "reset"})
    void aGroupMemberGoesOnWhereTheLogWasCut(String group) throws InterruptedException {
        try (GroupConsumer member = member(group)) {
            assertThat(firstValues(member::poll)).isEqualTo(AT_LOST_OFFSETS);
        }
    }

    @Test
    void aShareGroupThatWasResetGoesOnWhereTheLogWasCut() throws InterruptedException {
        try (ShareConsumer member = shareMember()) {
            assertThat(firstValues(member::poll)).isEqualTo(AT_LOST_OFFSETS);
        }
    }

    @Test
    void aConsumerThatRunsMeanwhileGoesOnWhereTheLogWasCut() throws InterruptedException {
        assertThat(firstValues(runningConsumer::poll)).isEqualTo(AT_LOST_OFFSETS);
    }

    @Test
    void aMemberThatFetchesByItselfIsAssignedTheOffsetOfTheCut() throws InterruptedException {
        JoinConsumers join = JoinConsumers.newBuilder()
                .setGroup("self-fetching")
                .addTopics(ORDERS)
                .setWithoutRecords(true)
                .build();
        try (AkkordClient client = grpc();
                var stream = client.consume(join)) {
            assertThat(stream.next().getAssigned().getPartitions(0).getOffset()).isEqualTo(20);
        }
    }

    @Test
    void kafkasConsumerFindsTheCutByTheEpochThatTheNodeHasStored() {
        try (ClusterContents cluster = new ClusterContents(node.kafkaServer());
                KafkaConsumer<String, String> consumer = cluster.consumer("group.id", "kafka")) {
            consumer.subscribe(List.of(ORDERS));
            List<Integer> values = new ArrayList<>();
            Eventually.holds("Kafka's consumer has read 20 records", PATIENCE, () -> {
                consumer.poll(Polls.MOMENT).forEach(record -> values.add(Integer.valueOf(record.value())));
                return values.size() >= 20;
            });
            assertThat(values.subList(0, 20)).isEqualTo(AT_LOST_OFFSETS);
        }
    }

    @Test
    void httpConsumersGoOnWhereTheLogWasCut() {
        try (RestConsumer member = RestConsumer.of(http, "http-member").subscribe(ORDERS);
                RestConsumer assigned = assignedOverHttp()) {
            assertThat(member.take(20).subList(0, 20)).isEqualTo(AT_LOST_OFFSETS);
            assertThat(assigned.take(20).subList(0, 20)).isEqualTo(AT_LOST_OFFSETS);
        }
    }

    @Test
    void anEventStreamGoesOnWhereTheLogWasCut() throws IOException {
        try (Events events = http.with("Last-Event-ID", eventId).events("/topics/orders/stream")) {
            assertThat(events.numbers(20)).isEqualTo(AT_LOST_OFFSETS);
        }
    }

    @Test
    void aLiveQueryGoesOnWhereTheLogWasCut() {
        sql(node, "RESUME LIVE QUERY copied");
        awaitCopied(80);
        assertThat(sql(node, "SELECT n FROM copied")).hasSize(80).doesNotHaveDuplicates();
    }

    @Test
    void aRestoredGroupHasTheOffsetOfTheCutInTheEpochOfTheRestoredLog() {
        String backup = folder.resolve("backup").toString();
        node.run("backup", backup, "--topic=" + BACKED_UP).succeeded();
        node.run("topic", "delete", BACKED_UP).succeeded();
        node.run("restore", backup).succeeded();
        TopicPartition partition = new TopicPartition(BACKED_UP, 0);
        try (ClusterContents cluster = new ClusterContents(node.kafkaServer());
                KafkaConsumer<String, String> consumer = cluster.consumer("group.id", "restored")) {
            assertThat(consumer.committed(Set.of(partition)))
                    .containsEntry(partition, new OffsetAndMetadata(20, Optional.of(0), ""));
        }
    }

    @Test
    void aFetchBeyondTheEndOfALogThatHasNotGrownAgainGoesOnAtItsEnd() throws InterruptedException {
        PartitionRecords answer = fetch(SHORT, Start.newBuilder().setOffset(40).setLeaderEpoch(0));
        assertThat(answer.getNextOffset()).isEqualTo(20);
        assertThat(answer.getLeaderEpoch()).isPositive();
    }

    @Test
    void aPositionWithoutAnEpochOrBelowTheCutStaysWhereItIs() throws InterruptedException {
        assertThat(fetch(ORDERS, Start.newBuilder().setOffset(40).setLeaderEpoch(-1))
                        .getRecords(0)
                        .getOffset())
                .isEqualTo(40);
        assertThat(fetch(ORDERS, Start.newBuilder().setOffset(7).setLeaderEpoch(0))
                        .getRecords(0)
                        .getOffset())
                .isEqualTo(7);
    }

    private static PartitionRecords fetch(String topic, Start.Builder start) throws InterruptedException {
        FetchRequest request = FetchRequest.newBuilder()
                .addPartitions(PartitionFetch.newBuilder().setTopic(topic).setStart(start))
                .build();
        try (AkkordClient client = grpc()) {
            return client.call(FetchMethods.FETCH, request).getPartitions(0);
        }
    }

    private static void awaitCopied(int records) {
        Eventually.holds(
                "the live query has written " + records + " records",
                PATIENCE,
                () -> node.run("consume", "copied").succeeded().out().lines().count() >= records);
    }

    private static List<Integer> firstValues(Polls consumer) throws InterruptedException {
        return Polls.values(20, consumer).stream()
                .limit(20)
                .map(Integer::valueOf)
                .toList();
    }

    private static GroupConsumer member(String group) throws InterruptedException {
        return akkord.client.Akkord.at(node.server()).groupConsumer(Subscription.of(group, ORDERS));
    }

    private static ShareConsumer shareMember() throws InterruptedException {
        return akkord.client.Akkord.at(node.server())
                .shareConsumer(Subscription.of("shared", ORDERS).from(From.earliest()));
    }

    private static RestConsumer assignedOverHttp() {
        RestConsumer consumer = RestConsumer.of(http, "http-assigned");
        http.post(consumer.base() + "/assignments", "{'partitions':[{'topic':'orders','partition':0}]}")
                .succeeded();
        return consumer;
    }

    private static AkkordClient grpc() {
        return new AkkordClient(ServerAddress.parse(node.server()), PATIENCE);
    }
}
