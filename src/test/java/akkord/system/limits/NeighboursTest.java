package akkord.system.limits;

import static akkord.system.amqp.Rabbit.WITHIN;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.RunningNode;
import akkord.system.amqp.Rabbit;
import akkord.system.amqp10.RawReceiver;
import akkord.system.http.Http;
import akkord.system.monitor.Scrape;
import akkord.system.mqtt.MqttSocket;
import akkord.system.stomp.StompClient;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Some clients make a node work or wait, and the others must go on. No test measures time: the node never disconnects a stalled client, and
 * {@code LoopTaskLimit} fails a test in which one task holds an event loop.
 */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("neighbours")
class NeighboursTest {

    private static final int AMQP_PORT = Ports.free();
    private static final int STOMP_PORT = Ports.free();
    private static final int MQTT_PORT = Ports.free();
    private static final int MANAGEMENT_PORT = Ports.free();
    private static final int NAMES = 20_000;
    private static final int WORKERS = 30;

    /** The kernel takes up to 4 MB for a client that does not read, so its second message stays in the node. */
    private static final String LARGE = "0123456789".repeat(250_000);

    /** These start an actor for each different name in their first list, which takes the test too long, and no time on an event loop. */
    private static final Set<ApiKeys> START_ACTORS = EnumSet.of(
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            ApiKeys.DESCRIBE_TRANSACTIONS);

    private static RunningNode node;

    private final List<AutoCloseable> clients = new ArrayList<>();
    private final double shortagesBefore = shortages();

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = RunningNode.start(
                folder.resolve("node"),
                "--amqp-port=" + AMQP_PORT,
                "--stomp-port=" + STOMP_PORT,
                "--mqtt-port=" + MQTT_PORT,
                "--management-port=" + MANAGEMENT_PORT,
                "-Dakkord.stomp.body-size-max=4m",
                "-Dakkord.memory.stalled-after=1h");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable client : clients) client.close();
        assertThat(node.timesLogged(" ERROR ")).as(node::logTail).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"ALL_THE_SAME", "EQUAL_HASH_CODES"})
    void aProduceRequestWithTwoThousandSuchNamesIsAnswered(RepeatedNames names) throws IOException {
        try (KafkaSocket kafka = new KafkaSocket(node.kafkaServer())) {
            Struct request = names.request(ApiKeys.PRODUCE.messageType.requestSchemas()[9], 1, 2_000);
            assertThat(kafka.isAnswered(ApiKeys.PRODUCE, (short) 9, request)).isTrue();
        }
    }

    /** Old versions name topics, and new ones have their ids. */
    @ParameterizedTest
    @EnumSource
    void noListOfAnyKafkaRequestHoldsAnEventLoop(RepeatedNames names) throws IOException {
        for (var offered : offeredRequests()) {
            ApiKeys key = ApiKeys.forId(offered.apiKey());
            short oldest = (short) Math.max(offered.minVersion(), key.oldestVersion());
            for (short version : new TreeSet<>(List.of(oldest, offered.maxVersion()))) {
                Schema schema = key.messageType.requestSchemas()[version];
                for (int level = 1; level <= depth(schema); level++)
                    if (level > 1 || !START_ACTORS.contains(key) || names.isRefusedOrMerged())
                        send(key, version, names.request(schema, level, NAMES), names);
            }
        }
    }

    /** The node may end the connection of a client whose names collide, or whose request has too many elements in all. */
    private static void send(ApiKeys key, short version, Struct request, RepeatedNames names) throws IOException {
        long before = refusals();
        try (KafkaSocket kafka = new KafkaSocket(node.kafkaServer())) {
            if (!kafka.isAnswered(key, version, request))
                Eventually.holds(
                        "the reason for closing at " + key + " with " + names, WITHIN, () -> refusals() > before);
        }
    }

    private static long refusals() {
        return node.timesLogged("equal hash codes") + node.timesLogged("it lists more than");
    }

    @Test
    void aGrpcCallMayRepeatANameButNotHaveThousandsOfOneHashCode() {
        ManagedChannel channel = Grpc.newChannelBuilder(node.server(), InsecureChannelCredentials.create())
                .build();
        clients.add(channel::shutdownNow);
        for (RepeatedNames names : RepeatedNames.values()) {
            FetchRequest.Builder request = FetchRequest.newBuilder();
            for (int index = 0; index < NAMES; index++)
                request.addPartitionsBuilder().setTopic(names.name(index)).setPartition(names.number(index));
            assertThat(fetch(channel, request.build()).getDescription())
                    .contains(names == RepeatedNames.EQUAL_HASH_CODES ? "equal hash codes" : "?");
        }
    }

    private static Status fetch(ManagedChannel channel, FetchRequest request) {
        CompletableFuture<Status> closed = new CompletableFuture<>();
        var call = channel.newCall(FetchMethods.FETCH, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
        call.request(1);
        return Http.await(closed);
    }

    /** Half of the clients are served by the shared reader alone. Those of the other half skip each record themselves. */
    @Test
    void mqttClientsThatScanALargeTopicForNothingHoldUpNoPublisher() throws Exception {
        node.run("topic", "create", "scanned", "--partitions=1").succeeded();
        Map<String, Object> settings = Map.of("bootstrap.servers", node.kafkaServer(), "batch.size", 200_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            // A key with a wildcard is no MQTT topic, so only a filter that ends with # gets its record.
            for (int count = 0; count < 200_000; count++)
                producer.send(new ProducerRecord<>(
                        "scanned", (count % 100 == 0 ? "skipped/+" : "other/" + count), "x".repeat(100)));
            producer.send(new ProducerRecord<>("scanned", "0/last", "found"));
            producer.send(new ProducerRecord<>("scanned", "skipped/last", "found"));
        }
        List<MqttSocket> scanners = new ArrayList<>();
        for (int number = 0; number < 10; number++) {
            MqttSocket scanner = mqtt();
            for (int filter = 0; filter < 100; filter++)
                scanner.subscribe(
                        number % 2 == 0
                                ? "$log/scanned@first/" + filter + "/#"
                                : "$log/scanned@" + filter + "/skipped/+",
                        0);
            scanners.add(scanner);
        }

        MqttSocket publisher = mqtt().subscribe("beside", 1);
        for (int count = 0; count < 20; count++)
            assertThat(publisher.publish("beside", "hello").payloads(1)).containsExactly("hello");
        for (int number = 0; number < 10; number++)
            assertThat(scanners.get(number).payloads(number % 2 == 0 ? 1 : 100)).containsOnly("found");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stomp-queue", "stomp-stream", "amqp-stream"})
    void workersThatDoNotReadHoldUpNoOtherQueue(String name) throws Exception {
        boolean isQueue = name.endsWith("queue");
        Channel channel = amqp();
        if (isQueue) channel.queueDeclare(name, true, false, false, null);
        else createTopicForLargeRecords(name);
        channel.confirmSelect();
        for (int count = 0; count < (isQueue ? 2 * WORKERS : 2); count++) Rabbit.send(channel, "", name, LARGE);
        channel.waitForConfirmsOrDie();
        List<Callable<String>> workers = new ArrayList<>();
        while (workers.size() < WORKERS) workers.add(worker(name));

        anotherQueueGoesOnOnceMemoryIsShort();

        for (Callable<String> worker : workers)
            for (int count = 0; count < 2; count++)
                assertThat(worker.call().equals(LARGE)).isTrue();
    }

    /** Returns a worker with a prefetch of two, which reads its socket only when it is called for its next message. */
    private Callable<String> worker(String name) throws IOException {
        if (name.startsWith("amqp")) {
            RawReceiver link = new RawReceiver(AMQP_PORT, "/log/" + name + "?offset=first", 2);
            clients.add(link);
            return link::nextBody;
        }
        StompClient stomp = new StompClient(smallSocket(STOMP_PORT)).connect();
        if (name.endsWith("queue")) stomp.subscribe("/amq/queue/" + name, "ack:client", "prefetch-count:2");
        else stomp.subscribe("/log/" + name, "ack:client", "x-stream-offset:first");
        return () -> stomp.message().body();
    }

    private static void createTopicForLargeRecords(String name) {
        node.run("topic", "create", name, "--partitions=1", "--config=max.message.bytes=5000000")
                .succeeded();
    }

    @ParameterizedTest
    @ValueSource(strings = {"large", "$share/workers/shared", "$log/logged/#"})
    void mqttSubscribersThatDoNotReadHoldUpNoQueue(String filter) throws Exception {
        boolean isLog = filter.startsWith("$log");
        if (isLog) createTopicForLargeRecords("logged");
        List<MqttSocket> workers = new ArrayList<>();
        for (int count = 0; count < 40; count++)
            workers.add(new MqttSocket(smallSocket(MQTT_PORT))
                    .connect(MqttSocket.client(""))
                    .subscribe(filter, 1));
        Channel producer = amqp();
        MqttSocket publisher = mqtt();
        boolean isShared = filter.startsWith("$share");
        for (int count = 0; count < (isShared ? 2 * workers.size() : 2); count++)
            if (isLog) Rabbit.send(producer, "", "logged", LARGE);
            else publisher.publish(isShared ? "shared" : filter, LARGE);

        anotherQueueGoesOnOnceMemoryIsShort();

        // The members of a shared subscription get different numbers of messages.
        for (MqttSocket worker : workers)
            assertThat(worker.payloads(isShared ? 1 : 2).stream().allMatch(LARGE::equals))
                    .isTrue();
    }

    private void anotherQueueGoesOnOnceMemoryIsShort() throws Exception {
        Eventually.holds("the pool for messages has been full", WITHIN, () -> shortages() > shortagesBefore);
        Channel channel = amqp();
        channel.queueDeclare("other", true, false, false, null);
        Rabbit.Inbox inbox = Rabbit.consume(channel, "other", true);
        for (String body : List.of("small", LARGE, "small")) {
            Rabbit.send(channel, "", "other", body);
            assertThat(inbox.bodies(1).get(0)).hasSameSizeAs(body);
        }
    }

    @Test
    void simultaneousListsOfManyBindingsAreAnsweredOrRefusedAsRetriable() throws Exception {
        Channel channel = amqp();
        channel.queueDeclare("bound", true, false, false, null);
        List<CompletableFuture<?>> bound = new ArrayList<>();
        for (int part = 0; part < 100; part++) {
            Channel own = channel.getConnection().createChannel();
            for (int number = 0; number < 200; number++)
                own.queueBindNoWait("bound", "amq.direct", part + "-" + number, null);
            bound.add(own.asyncCompletableRpc(
                    new AMQP.Queue.Declare.Builder().queue("bound").passive().build()));
        }
        bound.forEach(Http::await);
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        ExecutorService threads = Executors.newCachedThreadPool();
        clients.add(threads::shutdownNow);

        for (String list : List.of("/api/bindings", "/api/definitions")) {
            HttpRequest get = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + MANAGEMENT_PORT + list))
                    .build();
            Callable<Integer> request =
                    () -> http.send(get, BodyHandlers.discarding()).statusCode();
            for (var status : threads.invokeAll(Collections.nCopies(20, request)))
                assertThat(status.get()).as(list).isIn(200, 503);
            assertThat(http.send(get, BodyHandlers.ofString()).body().contains("99-199"))
                    .as("%s alone", list)
                    .isTrue();
        }
        channel.queueDelete("bound");
    }

    private static double shortages() {
        Scrape metrics = Scrape.of(node);
        String pool = "{area=\"heap\",pool=\"queue_messages\"";
        return metrics.sum("akkord_memory_evictions_total" + pool) + metrics.sum("akkord_memory_refusals_total" + pool);
    }

    private Channel amqp() throws Exception {
        Connection connection = Rabbit.factory(AMQP_PORT).newConnection();
        clients.add(connection::abort);
        return connection.createChannel();
    }

    private MqttSocket mqtt() {
        MqttSocket socket = MqttSocket.open(MQTT_PORT).connect(MqttSocket.client(""));
        clients.add(socket);
        return socket;
    }

    /** The kernel takes little of what is sent to it. */
    private Socket smallSocket(int port) throws IOException {
        Socket socket = new Socket();
        clients.add(socket);
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        return socket;
    }

    private static Iterable<ApiVersionsResponseData.ApiVersion> offeredRequests() throws IOException {
        try (KafkaSocket kafka = new KafkaSocket(node.kafkaServer())) {
            var response = kafka.ask(0, List.of(new ApiVersionsRequestData())).get(0);
            return ((ApiVersionsResponseData) response.data()).apiKeys();
        }
    }

    /** How deeply the type's arrays are nested. */
    private static int depth(Type type) {
        if (type.isArray()) return 1 + depth(type.arrayElementType().orElseThrow());
        if (!(type instanceof Schema struct)) return 0;
        return Stream.of(struct.fields())
                .mapToInt(field -> depth(field.def.type))
                .max()
                .orElse(0);
    }
}
