package akkord.system;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.Earliest;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.Start;
import akkord.system.monitor.Scrape;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Two nodes with heaps of 128 MB. Valid requests ask the first one for several times that; a node ends when its heap is full. */
@Tag("faults")
@Isolated // its load needs both cores
class MemoryBudgetTest {

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int LARGE_RECORD_BYTES = 900_000;
    private static final int LARGE_RECORDS = 12;
    private static final String OK = "HTTP/1.1 200";
    private static final String RETRY = "HTTP/1.1 503";

    /** Its response has 6 MB. */
    private static final byte[] MANY_RECORDS = post(99_000);

    @TempDir
    static Path folder;

    private static RunningCluster cluster;
    private static RunningNode node;

    private final Queue<AutoCloseable> clients = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @BeforeAll
    static void start() throws Exception {
        cluster = RunningCluster.start(
                folder, 2, "-Dakkord.memory.stalled-after=1s", "-Dakkord.memory.direct-size-max=100MiB");
        node = cluster.node(1);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()))) {
            Map<Integer, List<Integer>> ledByEach = Map.of(0, List.of(1, 2), 1, List.of(2, 1));
            admin.createTopics(List.of(
                            new NewTopic("read", ledByEach).configs(Map.of("min.insync.replicas", "2")),
                            new NewTopic("written", ledByEach).configs(Map.of("max.message.bytes", "8000000"))))
                    .all()
                    .get();
        }
        writeReplicated(2 * LARGE_RECORDS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void theNodesServeAndHoldNothingOnceTheClientsHaveGone() throws Exception {
        try {
            threads.shutdownNow();
            closeClients();
            assertThat(threads.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            closeClients();
            for (RunningNode each : List.of(node, cluster.node(2))) awaitEmptyBudget(each);
            writeReplicated(2);
            assertThat(status(post(1))).isEqualTo(OK);
        } catch (Exception | AssertionError failure) {
            System.out.println(node.logTail());
            throw failure;
        } finally {
            closeClients();
        }
    }

    @Test
    void clientsThatPostManyRecordsAndDoNotReadTheResponseAreDisconnectedToServeTheNext() throws Exception {
        for (int client = 0; client < 16; client++) postUntilAccepted(MANY_RECORDS);

        assertThat(Scrape.of(node).sum("akkord_memory_evictions_total")).isPositive();
    }

    @Test
    void clientsAreServedWhileOthersOverloadEveryDoor() throws Exception {
        ProduceRequest large = produce(1, LARGE_RECORD_BYTES);
        for (int i = 0; i < 10; i++) {
            ManagedChannel channel = channel(node);
            for (int stream = 0; stream < 8; stream++)
                callWithoutReading(channel, "Fetch/FetchStream", List.of(fetch(stream % 2)));
            for (int stream = 0; stream < 3; stream++)
                callWithoutReading(
                        channel,
                        "Producer/ProduceStream",
                        Collections.nCopies(
                                3, large.toBuilder().setPartition(stream % 2).build()));
            callWithoutReading(channel, "Producer/Produce", List.of(produce(100_000, 0)));
            callWithoutReading(
                    channel,
                    "Query/Query",
                    List.of(QueryRequest.newBuilder()
                            .addTopics(QueriedTopic.newBuilder().setName("read"))
                            .build()));
        }
        for (int i = 0; i < 20; i++)
            send(
                    node.server(),
                    "GET /topics/read/stream?from=beginning&format=binary HTTP/1.1\r\nHost: localhost\r\n\r\n"
                            .getBytes(US_ASCII));
        byte[] halfRequest = ByteBuffer.allocate(5 << 20).putInt(10 << 20).array();
        for (int i = 0; i < 40; i++) beside(() -> send(node.kafkaServer(), halfRequest));
        List<Future<String>> posts = IntStream.range(0, 8)
                .mapToObj(i -> beside(() -> postUntilAccepted(MANY_RECORDS)))
                .toList();

        Future<?> replicated = beside(() -> writeReplicated(8));
        ManagedChannel reader = channel(node);
        for (int partition = 0; partition < 2; partition++) {
            FetchRequest request = fetch(partition);
            Eventually.holds("a gRPC client reads", PATIENCE, () -> call(
                            reader, "Fetch/Fetch", request, FetchResponse.getDefaultInstance())
                    .isPresent());
        }
        postUntilAccepted(post(1));
        replicated.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        for (Future<String> post : posts) post.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

        assertThat(Scrape.of(node).sum("akkord_memory_evictions_total")).isPositive();
    }

    @Test
    void connectionsBeyondTheBudgetAreRefusedButNotThoseOfAnotherNode() throws Exception {
        byte[] brokers = "GET /brokers HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII);
        int connections = 0;
        String status;
        while ((status = status(brokers)).equals(OK)) assertThat(++connections).isLessThan(1000);
        assertThat(connections).isGreaterThan(100);
        assertThat(status).isEqualTo(RETRY);

        // No other test makes node 2 fetch from node 1, so it opens a connection for this.
        assertThat(call(channel(cluster.node(2)), "Fetch/Fetch", fetch(0), FetchResponse.getDefaultInstance()))
                .isPresent();
    }

    @Test
    void oneFetchReadsTheEndOfManyLargeCompressedBatches() throws Exception {
        create("compressed", 12, 1, Map.of());
        FetchRequest.Builder request = FetchRequest.newBuilder();
        for (int partition = 0; partition < 12; partition++) {
            writeCompressed("compressed", partition, 2000, 10_000);
            request.addPartitions(from("compressed", partition, 1999));
        }

        assertThat(fetchUntilServed(channel(node), request.build()).getPartitionsList())
                .hasSize(12)
                .allMatch(partition -> partition.getRecordsCount() == 1);
    }

    @Test
    void aCompressedRecordAboveAnEighthOfTheHeapIsRefusedWithItsOffset() throws Exception {
        create("oversized", 1, 1, Map.of());
        writeCompressed("oversized", 0, 1, 18 << 20);
        FetchRequest request =
                FetchRequest.newBuilder().addPartitions(from("oversized", 0, 0)).build();

        assertThatThrownBy(() -> call(channel(node), "Fetch/Fetch", request, FetchResponse.getDefaultInstance()))
                .hasMessageContainingAll("oversized-0 at offset 0", "AKKORD_HEAP");
    }

    @Test
    void manyClientsReadOneLargeCompressedRecord() throws Exception {
        create("inflated", 1, 1, Map.of());
        writeCompressed("inflated", 0, 1, 12 << 20);

        readSideBySide(12, "inflated", () -> null);
    }

    @Test
    void aCompactedTopicOpensLargeCompressedBatches() throws Exception {
        create("opened", 2, 1, Map.of("cleanup.policy", "compact"));

        for (Future<?> written : List.of(
                beside(() -> writeCompressed("opened", 0, 2800, 10_000)),
                beside(() -> writeCompressed("opened", 1, 2800, 10_000))))
            written.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void queriesMergeManyPartitionsOfLargeRecords() throws Exception {
        create("merged", 40, 1, Map.of());
        for (int partition = 0; partition < 40; partition++)
            writeCompressed("merged", partition, 1, LARGE_RECORD_BYTES);
        QueryRequest request = QueryRequest.newBuilder()
                .addTopics(QueriedTopic.newBuilder().setName("merged"))
                .setNewestFirst(true)
                .setMaxRecords(1)
                .build();
        Queue<QueryResponse> responses = new ConcurrentLinkedQueue<>();
        CompletableFuture<Status> ended = new CompletableFuture<>();

        start(
                        channel(node),
                        "Query/Query",
                        List.of(request),
                        QueryResponse.getDefaultInstance(),
                        new ClientCall.Listener<>() {
                            @Override
                            public void onMessage(Message message) {
                                responses.add((QueryResponse) message);
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                ended.complete(status);
                            }
                        })
                .request(Integer.MAX_VALUE);

        assertThat(ended.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.OK);
        assertThat(responses.stream().flatMap(response -> response.getProgressList().stream()))
                .noneMatch(QueryProgress::hasError);
        assertThat(responses.stream()
                        .flatMap(response -> response.getRecordsList().stream())
                        .map(FoundRecord::getPartition))
                .containsExactly(39);
    }

    @Test
    void manyClientsWaitForOneLargeRecordOfAnotherNode() throws Exception {
        create("remote", 1, 2, Map.of("max.message.bytes", "8000000"));
        ManagedChannel channel = channel(node);
        FetchRequest request = FetchRequest.newBuilder()
                .addPartitions(from("remote", 0, 0))
                .setMaxWaitMs(60_000)
                .build();
        for (int i = 0; i < 200; i++) {
            if (i % 20 == 0) channel = channel(node);
            callWithoutReading(channel, i % 2 == 0 ? "Fetch/FetchStream" : "Fetch/Fetch", List.of(request));
        }
        Eventually.holds("the calls wait", PATIENCE, () -> Scrape.of(node)
                .text()
                .lines()
                .anyMatch(line -> line.startsWith("akkord_memory_held_bytes")
                        && line.contains("\"calls\"")
                        && new Scrape(line).sum("") >= 100 * (32 << 10)));

        readSideBySide(2, "remote", () -> write("remote", 0, 1, 7_000_000, "none"));
    }

    @Test
    void aStreamPipelinesSmallRecordsForManyPartitionsOfAnotherNode() throws Exception {
        create("wide", 1500, 2, Map.of());
        ProduceRequest.Builder request =
                ProduceRequest.newBuilder().setTopic("wide").setTimeoutMs(100_000);
        for (int key = 0; key < 2000; key++)
            request.addRecords(NewRecord.newBuilder().setKey(ByteString.copyFromUtf8("key-" + key)));
        Queue<String> errors = new ConcurrentLinkedQueue<>();
        CompletableFuture<Status> ended = new CompletableFuture<>();

        start(
                        channel(node),
                        "Producer/ProduceStream",
                        Collections.nCopies(50, request.build()),
                        ProduceResponse.getDefaultInstance(),
                        new ClientCall.Listener<>() {
                            @Override
                            public void onMessage(Message message) {
                                errors.add(
                                        ((ProduceResponse) message).getError().getMessage());
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                ended.complete(status);
                            }
                        })
                .request(Integer.MAX_VALUE);

        assertThat(ended.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.OK);
        assertThat(errors).hasSize(50).containsOnly("");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()))) {
            admin.deleteTopics(List.of("wide")).all().get();
        }
    }

    private void readSideBySide(int readers, String topic, Callable<?> meanwhile) throws Exception {
        FetchRequest request = FetchRequest.newBuilder()
                .addPartitions(from(topic, 0, 0))
                .setMaxWaitMs(60_000)
                .build();
        List<Future<Integer>> reads = IntStream.range(0, readers)
                .mapToObj(i -> beside(() -> fetchUntilServed(channel(node), request)
                        .getPartitions(0)
                        .getRecordsCount()))
                .toList();
        meanwhile.call();
        for (Future<Integer> read : reads)
            assertThat(read.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isOne();
    }

    private static FetchResponse fetchUntilServed(ManagedChannel channel, FetchRequest request) {
        AtomicReference<Message> response = new AtomicReference<>();
        Eventually.holds("the fetch is served", PATIENCE, () -> {
            assertThat(node.logTail().lines().filter(line -> line.contains("OutOfMemoryError")))
                    .isEmpty();
            call(channel, "Fetch/Fetch", request, FetchResponse.getDefaultInstance())
                    .ifPresent(response::set);
            return response.get() != null;
        });
        return (FetchResponse) response.get();
    }

    private static PartitionFetch from(String topic, int partition, long offset) {
        return PartitionFetch.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setStart(Start.newBuilder().setOffset(offset))
                .build();
    }

    private static void create(String topic, int partitions, int leader, Map<String, String> configs) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) replicas.put(partition, List.of(leader));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaServer()))) {
            admin.createTopics(List.of(new NewTopic(topic, replicas).configs(configs)))
                    .all()
                    .get();
        }
    }

    private static int writeCompressed(String topic, int partition, int records, int valueBytes) throws Exception {
        return write(topic, partition, records, valueBytes, "zstd");
    }

    /** One batch of zeros. */
    private static int write(String topic, int partition, int records, int valueBytes, String codec) throws Exception {
        int batchBytes = records * (valueBytes + 100) / 10 * 11;
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                node.kafkaServer(),
                "compression.type",
                codec,
                "batch.size",
                batchBytes,
                "max.request.size",
                2 * batchBytes,
                "linger.ms",
                10_000,
                "delivery.timeout.ms",
                40_000);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            var record = new ProducerRecord<>(topic, partition, new byte[1], new byte[valueBytes]);
            var sent = IntStream.range(0, records)
                    .mapToObj(i -> producer.send(record))
                    .toList();
            producer.flush();
            for (Future<?> each : sent) each.get();
        }
        return records;
    }

    /**
     * Only the scrape's own call is left, and the connections of the scraper and the other node. Each of those that has carried large
     * responses keeps its memory for joining writes: the scraper's, and the other node's for fetching and for producing.
     */
    private static void awaitEmptyBudget(RunningNode at) {
        int connectionBytes = 8 * (64 << 10) + 3 * (384 << 10);
        Map<String, Integer> left =
                Map.of("calls", 32 << 10, "http_connections", connectionBytes, "kafka_connections", 8 * (2 << 10));
        StringBuilder held = new StringBuilder();
        try {
            Eventually.holds("the budget is empty", PATIENCE, () -> {
                List<String> pools = Scrape.of(at)
                        .text()
                        .lines()
                        .filter(line -> line.startsWith("akkord_memory_held_bytes"))
                        .toList();
                held.replace(0, held.length(), String.join("\n", pools));
                return !pools.isEmpty()
                        && pools.stream()
                                .allMatch(line -> new Scrape(line).sum("")
                                        <= left.getOrDefault(line.replaceAll(".*pool=\"(\\w+)\".*", "$1"), 0));
            });
        } catch (AssertionError late) {
            throw new AssertionError("the node still holds\n" + held, late);
        }
    }

    /** With acks=all to both replicas, by the Kafka port. */
    private static int writeReplicated(int records) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.kafkaServer()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < records; i++)
                producer.send(new ProducerRecord<>("read", i % 2, null, new byte[LARGE_RECORD_BYTES]))
                        .get();
        }
        return records;
    }

    /** Repeats the request as the 503 asks. Reads only the status, and leaves the connection open. */
    private String postUntilAccepted(byte[] request) {
        Eventually.holds("the records are accepted", PATIENCE, () -> {
            String status = status(request);
            assertThat(status).isIn(OK, RETRY);
            return status.equals(OK);
        });
        return OK;
    }

    private String status(byte[] request) throws IOException {
        return new String(send(node.server(), request).getInputStream().readNBytes(OK.length()), US_ASCII);
    }

    private Socket send(String server, byte[] bytes) throws IOException {
        URI address = URI.create("tcp://" + server);
        Socket socket = new Socket();
        clients.add(socket);
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
        socket.getOutputStream().write(bytes);
        return socket;
    }

    private static byte[] post(int records) {
        String body = "{\"records\":[" + String.join(",", Collections.nCopies(records, "{\"value\":1}")) + "]}";
        return ("POST /topics/written HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body)
                .getBytes(US_ASCII);
    }

    private static ProduceRequest produce(int records, int valueBytes) {
        NewRecord record = NewRecord.newBuilder()
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        return ProduceRequest.newBuilder()
                .setTopic("written")
                .addAllRecords(Collections.nCopies(records, record))
                .build();
    }

    private static FetchRequest fetch(int partition) {
        return FetchRequest.newBuilder()
                .addPartitions(PartitionFetch.newBuilder()
                        .setTopic("read")
                        .setPartition(partition)
                        .setStart(Start.newBuilder().setEarliest(Earliest.getDefaultInstance())))
                .build();
    }

    private ManagedChannel channel(RunningNode to) {
        URI address = URI.create("tcp://" + to.server());
        ManagedChannel channel = NettyChannelBuilder.forAddress(address.getHost(), address.getPort())
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .maxInboundMessageSize(32 << 20)
                .build();
        clients.add(channel::shutdownNow);
        return channel;
    }

    private static void callWithoutReading(ManagedChannel channel, String method, List<? extends Message> requests) {
        start(channel, method, requests, ProduceResponse.getDefaultInstance(), new ClientCall.Listener<>() {});
    }

    /** Empty if the call ends as UNAVAILABLE, which asks the client to repeat it. */
    private static Optional<Message> call(ManagedChannel channel, String method, Message request, Message type)
            throws Exception {
        CompletableFuture<Optional<Message>> response = new CompletableFuture<>();
        start(channel, method, List.of(request), type, new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message message) {
                        response.complete(Optional.of(message));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.UNAVAILABLE) response.complete(Optional.empty());
                        else response.completeExceptionally(status.asRuntimeException());
                    }
                })
                .request(2);
        return response.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static ClientCall<Message, Message> start(
            ManagedChannel channel,
            String method,
            List<? extends Message> requests,
            Message responseType,
            ClientCall.Listener<Message> listener) {
        ClientCall<Message, Message> call = channel.newCall(
                MethodDescriptor.<Message, Message>newBuilder(
                                ProtoUtils.marshaller(requests.get(0)), ProtoUtils.marshaller(responseType))
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName("akkord.v1." + method)
                        .build(),
                CallOptions.DEFAULT);
        call.start(listener, new Metadata());
        requests.forEach(call::sendMessage);
        call.halfClose();
        return call;
    }

    private <T> Future<T> beside(Callable<T> client) {
        return threads.submit(client);
    }

    private void closeClients() throws Exception {
        for (AutoCloseable client = clients.poll(); client != null; client = clients.poll()) client.close();
    }
}
