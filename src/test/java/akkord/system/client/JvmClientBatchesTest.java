package akkord.system.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.client.Admin;
import akkord.client.Akkord;
import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.PlainBatchBuilder;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerAddress;
import akkord.system.kafka.SharedNode;
import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The JVM client's use of the batch calls. Proxies in front of one node stand for other nodes and networks. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(180)
class JvmClientBatchesTest {

    @RegisterExtension
    static final SharedNode SHARED = new SharedNode();

    private final String node = SHARED.node().server();

    /** The node waits only a second for its first block of producer ids, and a retry would change the counts of calls. */
    @BeforeAll
    static void awaitProducerIds() throws InterruptedException {
        LocateTopicRequest request = LocateTopicRequest.newBuilder()
                .setTopic("first")
                .setNewProducerId(true)
                .build();
        try (AkkordClient client = connect()) {
            TopicLayout layout = TopicLayout.getDefaultInstance();
            while (!layout.hasProducerId()) layout = client.call(BatchesMethods.LOCATE, request);
        }
    }

    @Test
    void recordsWhoseResponsesAreLostAreStoredOnce() throws Exception {
        create("lossy", 1, Map.of("max.message.bytes", "200"));
        List<String> values =
                IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        try (GrpcProxy proxy = new GrpcProxy(node);
                Producer producer = Akkord.at(proxy.address()).producer()) {
            proxy.responsesToLose.set(3);
            for (String value : values) producer.send(ProducerRecord.of("lossy", value));
            producer.flush();
            assertThat(proxy.responsesToLose).hasValue(0);
        }
        assertThat(all("lossy")).isEqualTo(values);
    }

    @Test
    void theProducerWritesToTheLeaderAndRetriesThroughItsOwnNode() throws Exception {
        List<String> values = new ArrayList<>();
        try (GrpcProxy own = new GrpcProxy(node);
                GrpcProxy leader = new GrpcProxy(node);
                Producer producer = Akkord.at(own.address()).producer()) {
            own.layouts = ledAt(leader.port());
            int forwarded;
            do {
                forwarded = own.requests("Batches/Produce");
                send(producer, "direct", values);
            } while (own.requests("Batches/Produce") > forwarded);
            assertThat(leader.requests("Batches/Produce")).isPositive();

            leader.responsesToLose.set(1);
            while (leader.responsesToLose.get() > 0) send(producer, "direct", values);
            assertThat(own.requests("Batches/Produce")).isGreaterThan(forwarded);
        }
        assertThat(all("direct")).isEqualTo(values);
    }

    @Test
    void aLeadersAddressThatIsSilentOrOfAnotherClusterIsNotWrittenTo() throws Exception {
        List<String> values = new ArrayList<>();
        try (GrpcProxy own = new GrpcProxy(node);
                GrpcProxy foreign = new GrpcProxy(node);
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            own.layouts = ledAt(silent.getLocalPort());
            try (Producer producer = Akkord.at(own.address()).producer()) {
                for (int i = 0; i < 3; i++) send(producer, "hidden", values);
            }

            own.layouts = ledAt(foreign.port());
            CountDownLatch answered = new CountDownLatch(1);
            foreign.layouts = layout -> {
                answered.countDown();
                return layout.setClusterId("another");
            };
            try (Producer producer = Akkord.at(own.address()).producer()) {
                send(producer, "hidden", values);
                assertThat(answered.await(1, TimeUnit.MINUTES))
                        .as("the producer has asked the leader's address for its cluster")
                        .isTrue();
                for (int i = 0; i < 20; i++) send(producer, "hidden", values);
            }
            assertThat(foreign.requests("Batches/Produce")).isZero();
        }
        assertThat(all("hidden")).isEqualTo(values);
    }

    @Test
    void aProducerWaitsForAProducerId() throws Exception {
        try (GrpcProxy proxy = new GrpcProxy(node)) {
            Akkord akkord = Akkord.at(proxy.address());
            AtomicInteger located = new AtomicInteger();
            proxy.layouts = layout -> located.incrementAndGet() <= 2 ? layout.clearProducerId() : layout;
            write(akkord, "late-id", "once");
            assertThat(located).hasValueGreaterThan(2);
            assertThat(all("late-id")).containsExactly("once");
        }
    }

    @Test
    void addedPartitionsAndANewRuleApplyToTheNextRecord() throws Exception {
        create("growing", 1, Map.of());
        ProducerRecord record = ProducerRecord.of("growing", "v").withKey("foobar");
        try (AkkordClient admin = connect();
                Producer producer = Akkord.at(node).producer()) {
            assertThat(producer.send(record).get().partition()).isZero();
            admin.call(
                    TopicsMethods.ADD_PARTITIONS,
                    AddPartitionsRequest.newBuilder()
                            .setName("growing")
                            .setTotal(4)
                            .build());
            assertThat(producer.send(record).get().partition()).as("murmur2").isEqualTo(2);
            admin.call(
                    TopicsMethods.ALTER_CONFIG,
                    AlterTopicConfigRequest.newBuilder()
                            .setName("growing")
                            .putSet("akkord.routing.values", "foobar:3")
                            .build());
            assertThat(producer.send(record).get().partition()).isEqualTo(3);
        }
    }

    @Test
    void recordsWithoutAKeyTakeTurnsAmongThePartitionsOfTheOwnNode() throws Exception {
        create("turns", 3, Map.of());
        List<Integer> partitions = new ArrayList<>();
        try (GrpcProxy proxy = new GrpcProxy(node);
                Producer producer = Akkord.at(proxy.address()).producer()) {
            proxy.layouts = layout -> layout.setLeaders(1, -1);
            for (int i = 0; i < 4; i++)
                partitions.add(
                        producer.send(ProducerRecord.of("turns", "v")).get().partition());
        }
        assertThat(partitions).containsExactlyInAnyOrder(0, 0, 2, 2);
    }

    @Test
    void aRecordThatBreaksItsSchemaIsRefused() throws Exception {
        create("typed", 1, Map.of("akkord.value.schema.validation", "content"));
        assertThatThrownBy(() -> write(Akkord.at(node), "typed", "no schema id"))
                .hasMessageContaining("record 0 of the batch");
    }

    @Test
    void decodedBatchesEqualTheRecordsOfFetchStream() throws Exception {
        create("equal", 1, Map.of("message.timestamp.type", "LogAppendTime"));
        try (Producer producer = Akkord.at(node).producer()) {
            for (int i = 0; i < 50; i++)
                producer.send(
                        i % 3 == 0
                                ? ProducerRecord.tombstone("equal", "" + i)
                                : ProducerRecord.of("equal", "").withHeader("h", "" + i));
        }
        try (AkkordClient client = connect()) {
            for (int offset : List.of(0, 25, 49)) {
                FetchRequest request = from("equal", offset);
                assertThat(records(client.fetchBatches(request)))
                        .hasSize(50 - offset)
                        .isEqualTo(records(client.fetchStream(request)));
            }
        }
    }

    @Test
    void aMalformedRecordIsReportedAfterTheRecordsBeforeIt() throws Exception {
        write(Akkord.at(node), "malformed", "good");
        PlainBatchBuilder builder = new PlainBatchBuilder(0);
        builder.add(System.currentTimeMillis(), null, ByteString.copyFromUtf8("bad"), List.of());
        ByteBuffer batch = builder.build().put(RecordBatch.HEADER_BYTES + 5, (byte) 100);
        RecordBatch.setProducer(batch, 0, -1, (short) -1, -1);
        try (AkkordClient client = connect()) {
            ProduceBatchesRequest request = ProduceBatchesRequest.newBuilder()
                    .setTopic("malformed")
                    .addPartitions(PartitionBatches.newBuilder().setBatches(ByteString.copyFrom(batch)))
                    .build();
            assertThat(client.talk(BatchesMethods.PRODUCE, request)
                            .next()
                            .getResults(0)
                            .getBaseOffset())
                    .isOne();

            var responses = client.fetchBatches(from("malformed", 0));
            assertThat(responses.next().getPartitions(0).getRecordsCount()).isOne();
            assertThatThrownBy(responses::next).hasMessageContaining("the record at offset 1");
        }
    }

    /** Makes a proxy pose as node 2, and names another address for the leader. */
    private static UnaryOperator<TopicLayout.Builder> ledAt(int port) {
        return layout -> layout.setNode(2)
                .setAddresses(
                        0,
                        layout.getAddresses(0).toBuilder().setHost("127.0.0.1").setGrpcPort(port));
    }

    private static void send(Producer producer, String topic, List<String> sent) throws Exception {
        String value = "value " + sent.size();
        assertThat(producer.send(ProducerRecord.of(topic, value)).get().offset())
                .isEqualTo(sent.size());
        sent.add(value);
    }

    private static void write(Akkord akkord, String topic, String value) throws InterruptedException {
        try (Producer producer = akkord.producer()) {
            producer.send(ProducerRecord.of(topic, value));
        }
    }

    private void create(String topic, int partitions, Map<String, String> config) throws InterruptedException {
        try (Admin admin = Akkord.at(node).admin()) {
            admin.createTopic(topic, partitions, 1, config);
        }
    }

    private static AkkordClient connect() {
        return new AkkordClient(ServerAddress.parse(SHARED.node().server()), Duration.ofMinutes(1));
    }

    private List<String> all(String topic) throws InterruptedException {
        try (AkkordClient client = connect()) {
            return records(client.fetchBatches(from(topic, 0))).stream()
                    .map(record -> record.getValue().toStringUtf8())
                    .toList();
        }
    }

    private static FetchRequest from(String topic, long offset) {
        return FetchRequest.newBuilder()
                .addPartitions(PartitionFetch.newBuilder()
                        .setTopic(topic)
                        .setStart(Start.newBuilder().setOffset(offset)))
                .setUntilEnd(true)
                .build();
    }

    private static List<FetchedRecord> records(AnswerStream<FetchRequest, FetchResponse> responses)
            throws InterruptedException {
        List<FetchedRecord> records = new ArrayList<>();
        for (FetchResponse response = responses.next(); response != null; response = responses.next())
            records.addAll(response.getPartitions(0).getRecordsList());
        return records;
    }
}
