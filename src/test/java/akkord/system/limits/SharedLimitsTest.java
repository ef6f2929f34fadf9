package akkord.system.limits;

import static akkord.system.limits.GoodClients.AMQP_PORT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryMethods;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.memory.core.StateKind;
import akkord.system.Eventually;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.Jms;
import akkord.system.http.Http;
import akkord.system.monitor.Scrape;
import akkord.system.mqtt.Bytes;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import jakarta.jms.Session;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * In each test one client fills a limit of a node, and then {@link GoodClients} must go on. What a client has
 * created stays, so the first kind of state takes most of the heap and the later ones their guaranteed shares. A test that runs alone fills
 * the heap with its own kind. {@code -Dakkord.limits.heap=320m} gives the node the default heap.
 */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("shared limits")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedLimitsTest {

    private static final String HEAP = System.getProperty("akkord.limits.heap", "128m");
    private static final String SETTING = "akkord.memory.state-size-max";
    private static final int TRIES_MAX = 300_000;
    private static final int PARTITIONS = 20;
    private static final int MQTT_QUOTA_EXCEEDED = 0x97;

    @TempDir
    private static Path folder;

    private static RunningNode node;
    private static GoodClients good;
    private static Admin admin;

    /** The careless client's connections, which stay open while the good clients work. */
    private final List<AutoCloseable> careless = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        startNode();
        good = new GoodClients();
        admin.createTopics(List.of(topic(GoodClients.TOPIC, 1), topic("wide", PARTITIONS), topic("damaged", 1)))
                .all()
                .get();
        try (Connection rabbit = Rabbit.factory(AMQP_PORT).newConnection()) {
            rabbit.createChannel().queueDeclare("delayed", true, false, false, null);
        }
        good.sendAndReceive(node);
    }

    private static void startNode(String... more) {
        List<String> options = new ArrayList<>(List.of(
                "--amqp-port=" + AMQP_PORT,
                "--stomp-port=" + GoodClients.STOMP_PORT,
                // by default MQTT may fill gigabytes of disk
                "-Dakkord.mqtt.retained-size-max=1m",
                "-Dakkord.mqtt.sessions-size-max=1m",
                "--mqtt-port=" + GoodClients.MQTT_PORT,
                "--sql-port=" + GoodClients.POSTGRES_PORT));
        options.addAll(List.of(more));
        node = RunningNode.startWithHeap(HEAP, folder.resolve("node"), options.toArray(String[]::new));
        admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @AfterEach
    void theOtherClientsGoOn() throws Exception {
        try {
            good.sendAndReceive(node);
            assertThat(node.timesLogged(" ERROR ")).as(node::logTail).isZero();
        } finally {
            for (AutoCloseable connection : careless) connection.close();
        }
    }

    /** Has its own node, because only the default heap reads a record of this size. */
    @Test
    @Order(0)
    void concurrentQueriesOfAHugeRecordInATinyBatchWaitOrAreRefused() throws Exception {
        int valueBytes = 32_000_000;
        var batch = MemoryRecords.withRecords(
                Compression.zstd().build(), new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]));
        try (RunningNode own = RunningNode.startWithHeap(
                        "320m", folder.resolve("huge"), "-Dakkord.grpc.query.running-max=32");
                Admin ownAdmin = Admin.create(Map.of("bootstrap.servers", own.kafkaServer()));
                KafkaSocket kafka = new KafkaSocket(own.kafkaServer())) {
            ownAdmin.createTopics(List.of(topic("huge", 1))).all().get();
            assertThat(kafka.ask(9, Collections.nCopies(2, produce("huge", 1, batch))))
                    .allSatisfy(response -> assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE));
            var queries = IntStream.range(0, 12)
                    .mapToObj(number -> query(own, "huge", new AtomicInteger()))
                    .toList();
            for (var query : queries)
                assertThat(Http.await(query).getCode()).isIn(Status.Code.OK, Status.Code.UNAVAILABLE);

            AtomicInteger received = new AtomicInteger();
            assertThat(Http.await(query(own, "huge", received)).getCode())
                    .as(own::logTail)
                    .isEqualTo(Status.Code.OK);
            assertThat(received.get()).isGreaterThan(2 * valueBytes);
        }
    }

    @Test
    @Order(1)
    void aSnappyBlockThatDeclaresAGibibyteIsRefusedOrReportedWithItsOffset() throws Exception {
        StompClient subscriber =
                StompClient.open(GoodClients.STOMP_PORT).connect().subscribe("/log/damaged");
        careless.add(subscriber);
        try (KafkaSocket kafka = new KafkaSocket(node.kafkaServer())) {
            var responses = kafka.ask(
                    9,
                    List.of(
                            produce("damaged", 1, falseSnappy(2)),
                            produce(
                                    "damaged",
                                    1,
                                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))),
                            produce("damaged", 1, falseSnappy(1))));
            assertThat(responses)
                    .map(response -> response.errorCounts().containsKey(Errors.NONE))
                    .containsExactly(false, true, true);
        }
        assertThat(node.run("query", "damaged").err()).contains("offset 1");
        assertThat(node.run("consume", "damaged", "--from-beginning", "--max", "2")
                        .err())
                .contains("offset 1");
        node.run("next\n".getBytes(UTF_8), "produce", "damaged").succeeded();
        assertThat(subscriber.bodies(2)).endsWith("next");
    }

    @Test
    @Order(2)
    void idleTemporaryQueuesWithSixteenMegabytesEach() throws Exception {
        Channel channel = rabbit().createChannel();
        for (int queues = 0; queues < 2; queues++) {
            String queue = channel.queueDeclare().getQueue();
            for (int count = 0; count < 160; count++) channel.basicPublish("", queue, null, new byte[100_000]);
            assertThat(channel.messageCount(queue)).isEqualTo(160);
        }
    }

    @Test
    @Order(3)
    void emptyTemporaryQueues() throws Exception {
        Channel channel = rabbit().createChannel();
        assertThatThrownBy(() -> {
                    for (int count = 0; count < TRIES_MAX; count++) channel.queueDeclare();
                })
                .satisfies(refused -> assertThat(Rabbit.reason(refused)).contains("akkord.memory"));
    }

    @Test
    @Order(4)
    void openCallsOfGrpc() throws Exception {
        CompletableFuture<Status> refused = new CompletableFuture<>();
        ManagedChannel channel = null;
        for (int count = 0; count < TRIES_MAX && !refused.isDone(); count++) {
            if (count % 1_000 == 0) {
                channel = Grpc.newChannelBuilder(node.server(), InsecureChannelCredentials.create())
                        .build();
                careless.add(channel::shutdownNow);
            }
            CompletableFuture<Metadata> opened = new CompletableFuture<>();
            var call = channel.newCall(FetchMethods.FETCH_STREAM, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onHeaders(Metadata headers) {
                            opened.complete(headers);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            refused.complete(status);
                        }
                    },
                    new Metadata());
            call.sendMessage(FetchRequest.newBuilder()
                    .addPartitions(PartitionFetch.newBuilder()
                            .setTopic("wide")
                            .setStart(Start.newBuilder().setOffset(0)))
                    .build());
            call.halfClose();
            call.request(10);
            Http.await(CompletableFuture.anyOf(opened, refused));
        }
        assertThat(refused.getNow(Status.OK).getDescription()).contains("akkord.memory");
    }

    /** A link of AMQP 1.0 has a limit of its own, so that client has several. */
    @Test
    @Order(5)
    void consumersThatNeverAcknowledge() throws Exception {
        awaitEndOfEarlierConnections();
        int messages = 1_700 * (Integer.parseInt(HEAP.replace("m", "")) - 64);
        Channel channel = rabbit().createChannel();
        channel.queueDeclare("backlog", true, false, false, null);
        for (int count = 0; count < messages; count++) Rabbit.send(channel, "", "backlog", "");
        assertThat(channel.messageCount("backlog")).isEqualTo(messages);
        var jms = Jms.started(Jms.factory("amqp://127.0.0.1:" + AMQP_PORT).createConnection());
        careless.add(jms);
        AtomicInteger held = new AtomicInteger();
        Session session = jms.createSession(Session.CLIENT_ACKNOWLEDGE);
        for (int credit = 0; credit < messages; credit += 50_000)
            session.createConsumer(session.createQueue("backlog"))
                    .setMessageListener(message -> held.incrementAndGet());
        awaitPoolOfConnections(0.35);
        Rabbit.consume(channel, "backlog", false);
        awaitPoolOfConnections(0.52);
        good.sendAndReceive(node);
        assertThat(channel.messageCount("backlog"))
                .as("both consumers are paused")
                .isPositive();
        assertThat(held).hasPositiveValue();
    }

    @Test
    @Order(6)
    void idleConnectionsOfHttp() throws Exception {
        connectUntilRefused(
                URI.create("//" + node.server()).getPort(),
                "GET /topics HTTP/1.1\r\nHost: localhost\r\n\r\n",
                "HTTP/1.1 200");
    }

    @Test
    @Order(7)
    void idleConnectionsOfStomp() throws Exception {
        connectUntilRefused(GoodClients.STOMP_PORT, "CONNECT\naccept-version:1.2\nhost:/\n\n\0", "CONNECTED");
    }

    @Test
    @Order(7)
    void idleConnectionsOfKafka() throws Exception {
        String apiVersions = "\0\0\0\12" + "\0\22\0\0" + "\0\0\0\1" + "\0\0";
        connectUntilRefused(URI.create("//" + node.kafkaServer()).getPort(), apiVersions, "\0\0");
    }

    @Test
    @Order(8)
    void unfinishedCursorsOfSql() throws Exception {
        awaitEndOfEarlierConnections();
        var sql = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + GoodClients.POSTGRES_PORT
                + "/akkord?user=akkord&defaultRowFetchSize=1&localSocketAddress=127.0.0.2");
        careless.add(sql);
        sql.setAutoCommit(false);
        int runningMax = 4;
        for (int count = 0; count < runningMax; count++)
            assertThat(sql.createStatement()
                            .executeQuery("select * from generate_series(1, 2000000)")
                            .next())
                    .isTrue();
    }

    @Test
    @Order(10)
    void durableQueuesWithAMessageEachAndThenTopicsAndPartitions() throws Exception {
        Connection connection = rabbit();
        AtomicInteger count = new AtomicInteger();
        // concurrent declarations share their requests to the controller
        Callable<String> declarations = () -> Rabbit.refusal(connection, channel -> {
            while (count.get() < TRIES_MAX) {
                String queue = "queue-" + count.getAndIncrement();
                channel.queueDeclare(queue, true, false, false, null);
                Rabbit.send(channel, "", queue, "hello");
            }
        });
        ExecutorService threads = Executors.newCachedThreadPool();
        careless.add(threads::shutdownNow);
        for (var refusal : threads.invokeAll(Collections.nCopies(100, declarations)))
            assertThat(refusal.get()).contains(SETTING);
        assertThatThrownBy(admin.createTopics(List.of(topic("more", 1_000))).all()::get)
                .hasMessageContaining(SETTING);
        assertThatThrownBy(admin.createPartitions(Map.of("wide", NewPartitions.increaseTo(1_000)))
                        .all()::get)
                .hasMessageContaining(SETTING);

        Channel next = rabbit().createChannel();
        next.queueDeclare("invoices", true, false, false, null);
        admin.createTopics(List.of(topic("orders", 3))).all().get();
        for (int number = 0; number < 15; number++) next.queueDelete("queue-" + number);
        next.queueDeclare("queue-after-deletions", true, false, false, null);
    }

    @Test
    @Order(11)
    void groupsWithMembers() throws Exception {
        fillOverKafka(1, StateKind.GROUPS, number -> new ConsumerGroupHeartbeatRequestData()
                .setGroupId("joined-" + number)
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("wide"))
                .setTopicPartitions(List.of()));
    }

    @Test
    @Order(12)
    void groupsWithOffsets() throws Exception {
        var offsets = new OffsetCommitRequestTopic().setName("wide");
        for (int partition = 0; partition < PARTITIONS; partition++)
            offsets.partitions()
                    .add(new OffsetCommitRequestPartition()
                            .setPartitionIndex(partition)
                            .setCommittedMetadata("x".repeat(200)));
        fillOverKafka(8, StateKind.GROUPS, number -> new OffsetCommitRequestData()
                .setGroupId("committed-" + number)
                .setTopics(List.of(offsets)));
        admin.alterConsumerGroupOffsets("billing", Map.of(new TopicPartition("wide", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    @Test
    @Order(12)
    void shareGroups() throws Exception {
        fillOverKafka(1, StateKind.GROUPS, number -> new ShareGroupHeartbeatRequestData()
                .setGroupId("shared-" + number)
                .setMemberId("member")
                .setSubscribedTopicNames(List.of("wide")));
    }

    @Test
    @Order(13)
    void transactionalIds() throws Exception {
        fillOverKafka(4, StateKind.TRANSACTIONS, number -> new InitProducerIdRequestData()
                .setTransactionalId("id-" + number)
                .setTransactionTimeoutMs(60_000));
        admin.fenceProducers(List.of("payments")).all().get();
    }

    @Test
    @Order(14)
    void idempotentProducers() throws Exception {
        fillOverKafka(
                9,
                StateKind.PRODUCERS,
                number -> produce(
                        "wide",
                        PARTITIONS,
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE, 1_000_000 + number, (short) 0, 0, new SimpleRecord(new byte[1]))));
    }

    @Test
    @Order(15)
    void quotas() {
        var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6));
        assertThatThrownBy(() -> {
                    for (int from = 0; from < TRIES_MAX; from += 200)
                        admin.alterClientQuotas(IntStream.range(from, from + 200)
                                        .mapToObj(number -> new ClientQuotaEntity(
                                                Map.of(ClientQuotaEntity.CLIENT_ID, "x".repeat(200) + number)))
                                        .map(client -> new ClientQuotaAlteration(client, rate))
                                        .toList())
                                .all()
                                .get();
                })
                .hasMessageFindingMatch("state-size-max|security-bytes-max");
    }

    @Test
    @Order(16)
    void bindings() throws Exception {
        Channel channel = rabbit().createChannel();
        channel.exchangeDeclare("bound", "fanout", true);
        assertThatThrownBy(() -> {
                    for (int count = 0; count < TRIES_MAX; count++)
                        channel.exchangeBind("bound", "amq.headers", "", Map.of("key", "x".repeat(4_000) + count));
                })
                .satisfies(refused ->
                        assertThat(Rabbit.reason(refused)).containsAnyOf(SETTING, "akkord.exchanges.heap-size-max"));
        Channel other = rabbit().createChannel();
        other.exchangeDeclare("news", "fanout", true);
        other.queueBind(other.queueDeclare().getQueue(), "news", "", Map.of("key", "x".repeat(1_000)));
    }

    @Test
    @Order(17)
    void subjects() {
        Http http = new Http(node.server(), "Content-Type", "application/json");
        Random random = new Random(1);
        Http.Answer answer;
        int count = 0;
        do {
            String text = new BigInteger(200_000, random).toString(32);
            answer = http.post(
                    "/subjects/subject-" + count + "/versions",
                    "{\"schema\": \"{\\\"type\\\": \\\"fixed\\\", \\\"size\\\": 1, \\\"name\\\": \\\"n\\\", \\\"doc\\\": \\\""
                            + text + "\\\"}\"}");
        } while (answer.status() == 200 && ++count < TRIES_MAX);
        assertThat(answer.text()).contains(SETTING);
        assertThat(http.post("/subjects/customers-value/versions", "{\"schema\": \"\\\"int\\\"\"}")
                        .status())
                .isEqualTo(200);
    }

    @Test
    @Order(18)
    void delayedMessagesWithDistinctTimes() throws Exception {
        KafkaSocket kafka = new KafkaSocket(node.kafkaServer());
        careless.add(kafka);
        SimpleRecord[] records = new Random(1)
                .ints(5_000, 3_600_000, 86_400_000)
                .mapToObj(delay -> new Header[] {
                    new RecordHeader("akkord-delay-ms", Integer.toString(delay).getBytes(UTF_8))
                })
                .map(headers -> new SimpleRecord(System.currentTimeMillis(), null, new byte[0], headers))
                .toArray(SimpleRecord[]::new);
        var request = produce("delayed", 1, MemoryRecords.withRecords(Compression.NONE, records));
        double bytesMax = Scrape.of(node).sum("akkord_memory_state_max_bytes{kind=\"timers\"");
        for (int count = 0; count < bytesMax / 16; count += records.length)
            assertThat(kafka.ask(9, List.of(request)).get(0).errorCounts()).containsOnlyKeys(Errors.NONE);
        awaitWarning(StateKind.TIMERS);
        good.sendAndReceive(node);
        assertThat(Scrape.of(node).sum("akkord_memory_state_bytes{kind=\"timers\""))
                .isLessThan(bytesMax);
    }

    @Test
    @Order(19)
    void retainedMessagesAndOfflineSessions() {
        String large = "x".repeat(10_000);
        AtomicInteger count = new AtomicInteger();
        MqttSocket filler = MqttSocket.open(GoodClients.MQTT_PORT).connect(MqttSocket.client("filler"));
        careless.add(filler);
        Eventually.holds(
                "a retained message is refused",
                Rabbit.WITHIN,
                () -> filler.write(filler.publishPacket("fill/" + count.incrementAndGet(), large, 3, 1, Bytes.of()))
                                .response()
                                .code()
                        == MQTT_QUOTA_EXCEEDED);
        Eventually.holds("a persistent session is refused", Rabbit.WITHIN, () -> {
            try (MqttSocket socket = MqttSocket.open(GoodClients.MQTT_PORT)) {
                return socket.tryConnect(MqttSocket.client("sleeper" + count.incrementAndGet())
                                        .persistent()
                                        .will("wills", large, 3_000))
                                .code()
                        == MQTT_QUOTA_EXCEEDED;
            }
        });
    }

    @Test
    @Order(30)
    void aNodeOpensMoreStateThanItsLimitAllows() throws Exception {
        var topics = admin.listTopics().names().get();
        stop();
        startNode("-D" + SETTING + "=12m");
        assertThat(admin.listTopics().names().get()).isEqualTo(topics);
        assertThatThrownBy(admin.createTopics(List.of(topic("more", 1))).all()::get)
                .hasMessageContaining(SETTING);
    }

    /** Sends requests until a whole round of them is refused. Kafka's responses have no room for the setting, so the log names it. */
    private void fillOverKafka(int version, StateKind kind, IntFunction<ApiMessage> request) throws Exception {
        int round = 20;
        KafkaSocket kafka = new KafkaSocket(node.kafkaServer());
        careless.add(kafka);
        for (int from = 0; from < TRIES_MAX; from += round) {
            List<Errors> errors =
                    kafka
                            .ask(
                                    version,
                                    IntStream.range(from, from + round)
                                            .mapToObj(request)
                                            .toList())
                            .stream()
                            .flatMap(response -> response.errorCounts().keySet().stream())
                            .toList();
            assertThat(errors).isSubsetOf(Errors.NONE, Errors.POLICY_VIOLATION);
            if (!errors.contains(Errors.NONE)) break;
        }
        awaitWarning(kind);
    }

    private CompletableFuture<Status> query(RunningNode target, String topic, AtomicInteger receivedBytes) {
        ManagedChannel channel = Grpc.newChannelBuilder(target.server(), InsecureChannelCredentials.create())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        careless.add(channel::shutdownNow);
        CompletableFuture<Status> closed = new CompletableFuture<>();
        var call = channel.newCall(QueryMethods.QUERY, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(QueryResponse response) {
                        receivedBytes.addAndGet(response.getSerializedSize());
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(QueryRequest.newBuilder()
                .addTopics(QueriedTopic.newBuilder().setName(topic))
                .build());
        call.halfClose();
        call.request(Integer.MAX_VALUE);
        return closed;
    }

    private static void awaitWarning(StateKind kind) {
        Eventually.holds(
                "the log names the setting",
                Rabbit.WITHIN,
                () -> node.timesLogged(kind.refusal().message()) > 0);
    }

    /** The node needs a while for the thousands of connections or calls that the previous test has closed. */
    private static void awaitEndOfEarlierConnections() {
        Eventually.holds("the earlier connections have freed their memory", Rabbit.WITHIN, () -> {
            Scrape now = Scrape.of(node);
            double held = 0;
            for (String pool : List.of("http_connections", "kafka_connections", "door_connections", "calls"))
                held += now.sum("akkord_memory_held_bytes{area=\"heap\",pool=\"" + pool + "\"");
            return held < now.sum("akkord_memory_budget_bytes{area=\"heap\"") / 4;
        });
    }

    private static void awaitPoolOfConnections(double fraction) {
        Eventually.holds("the consumers have their share", Rabbit.WITHIN, () -> {
            Scrape now = Scrape.of(node);
            return now.sum("akkord_memory_held_bytes{area=\"heap\",pool=\"door_connections\"")
                    > fraction * 5 / 8 * now.sum("akkord_memory_budget_bytes{area=\"heap\"");
        });
    }

    /** The careless client has a loopback address of its own, as if it ran on another host. */
    private void connectUntilRefused(int port, String request, String success) throws IOException {
        awaitEndOfEarlierConnections();
        for (int count = 0; count < 20_000; count++) {
            Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName("127.0.0.2"), 0);
            careless.add(socket);
            socket.setSoTimeout((int) Rabbit.WITHIN.toMillis());
            try {
                socket.getOutputStream().write(request.getBytes(UTF_8));
                if (success.equals(new String(socket.getInputStream().readNBytes(success.length()), UTF_8))) continue;
            } catch (SocketException reset) {
                // also a refusal
            }
            assertThat(count).isGreaterThan(100);
            return;
        }
        throw new AssertionError("no connection was refused");
    }

    private Connection rabbit() throws Exception {
        Connection connection = Rabbit.factory(AMQP_PORT).newConnection();
        careless.add(connection::abort);
        return connection;
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }

    private static ProduceRequestData produce(String topic, int partitions, MemoryRecords batch) {
        TopicProduceData data = new TopicProduceData().setName(topic);
        for (int partition = 0; partition < partitions; partition++)
            data.partitionData()
                    .add(new PartitionProduceData().setIndex(partition).setRecords(batch));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(data);
        return request;
    }

    /** A batch of 88 bytes, whose snappy block declares 1 GiB and holds one byte. */
    private static MemoryRecords falseSnappy(int records) {
        SimpleRecord[] some = Collections.nCopies(records, new SimpleRecord(System.currentTimeMillis(), new byte[1]))
                .toArray(SimpleRecord[]::new);
        ByteBuffer header =
                MemoryRecords.withRecords(Compression.NONE, some).buffer().limit(RecordBatch.HEADER_BYTES);
        ByteBuffer batch = ByteBuffer.allocate(88)
                .put(header)
                .put(HexFormat.of().parseHex("82534e41505059000000000100000001" + "00000007" + "8080808004" + "0078"))
                .flip();
        RecordBatch.setCodecAndSize(batch, 0, BatchCompression.SNAPPY.ordinal(), batch.limit());
        return MemoryRecords.readableRecords(batch);
    }
}
