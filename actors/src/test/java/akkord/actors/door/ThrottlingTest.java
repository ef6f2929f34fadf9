package akkord.actors.door;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Quotas at the Kafka port. They are so low that a pause outlasts the test, unless a test waits for its end. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("ThrottlingTest")
@Tag("slow")
class ThrottlingTest {
    private static KafkaNode node;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = new KafkaNode(data, Map.of());
        admin = admin("admin");
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        node.close();
    }

    private static Admin admin(String clientId) {
        return Admin.create(Map.of("bootstrap.servers", node.bootstrap(), "client.id", clientId));
    }

    private static void limit(String type, String name, String quota, double limit) throws Exception {
        var change = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(type, name)), List.of(new ClientQuotaAlteration.Op(quota, limit)));
        admin.alterClientQuotas(List.of(change)).all().get();
    }

    private static KafkaProducer<String, String> producer(String clientId) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap(), "client.id", clientId),
                new StringSerializer(),
                new StringSerializer());
    }

    private static long write(String topic, int bytes) throws Exception {
        try (var producer = producer("free")) {
            return producer.send(new ProducerRecord<>(topic, "x".repeat(bytes)))
                    .get()
                    .offset();
        }
    }

    private static Wire send(Wire wire, String clientId, int version, ApiMessage request) throws IOException {
        RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, clientId, 1);
        ByteBuffer bytes = org.apache.kafka.common.requests.RequestUtils.serialize(
                header.data(), header.headerVersion(), request, (short) version);
        return wire.write(ByteBuffer.allocate(4 + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array());
    }

    private static ProduceRequestData records(String topic, int acks, int timeoutMillis) {
        var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(timeoutMillis);
        var records = MemoryRecords.withRecords(
                org.apache.kafka.common.compress.Compression.NONE, new SimpleRecord(new byte[1000]));
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    private static ProduceResponseData produced(Wire wire) throws IOException {
        return wire.receive().read(ApiKeys.PRODUCE, 9, new ProduceResponseData());
    }

    @Test
    void aClientThatIgnoresItsPauseIsNotReadWhileOthersAre() throws Exception {
        write("muted", 1);
        limit("client-id", "rude", "producer_byte_rate", 1);
        ProduceRequestData request = records("muted", 1, 30_000);
        try (Wire wire = new Wire(node.door().port())) {
            send(send(wire, "rude", 9, request), "rude", 9, request);
            assertThat(produced(wire).throttleTimeMs()).isBetween(1_000_000, 1_200_000);
            assertThat(write("muted", 1)).as("behind only the first of the two").isEqualTo(2);
        }
    }

    @Test
    void recordsOfANewConnectionWaitOutThePauseAndThoseThatTheirClientHasGivenUpAreNotWritten() throws Exception {
        write("held", 1);
        limit("client-id", "restless", "producer_byte_rate", 1);
        ProduceRequestData patient = records("held", 1, Integer.MAX_VALUE);
        try (Wire first = new Wire(node.door().port());
                Wire second = new Wire(node.door().port())) {
            produced(send(send(first, "restless", 9, patient), "restless", 9, patient));
            send(second, "restless", 9, patient);
            assertThat(write("held", 1)).isEqualTo(2);
        }
        try (Wire third = new Wire(node.door().port())) {
            ProduceResponseData inTime = produced(send(third, "restless", 9, records("held", 1, 200)));
            assertThat(inTime.responses()
                            .iterator()
                            .next()
                            .partitionResponses()
                            .get(0)
                            .baseOffset())
                    .isEqualTo(3);
        }
    }

    @Test
    void recordsWithoutAcksAreWrittenThoughTheirClientHasGoneDuringItsPause() throws Exception {
        write("left", 1);
        limit("client-id", "hasty", "producer_byte_rate", 1);
        try (Wire first = new Wire(node.door().port());
                Wire second = new Wire(node.door().port())) {
            produced(send(first, "hasty", 9, records("left", 1, 30_000)));
            for (int i = 0; i < 2; i++) send(second, "hasty", 9, records("left", 0, 200));
        }
        TopicPartition left = new TopicPartition("left", 0);
        long deadline = System.nanoTime() + KafkaNode.PATIENCE.toNanos();
        while (admin.listOffsets(Map.of(left, OffsetSpec.latest()))
                        .partitionResult(left)
                        .get()
                        .offset()
                < 4) assertThat(System.nanoTime()).as("time is up").isLessThan(deadline);
    }

    @Test
    void kafkasProducerPausesAndGoesOn() throws Exception {
        limit("client-id", "polite", "producer_byte_rate", 10_000);
        try (var producer = producer("polite")) {
            producer.send(new ProducerRecord<>("paused", "x".repeat(105_000))).get();
            assertThat(producer.send(new ProducerRecord<>("paused", "next"))
                            .get()
                            .offset())
                    .isOne();
        }
    }

    @Test
    void aFetchIsCutToTheQuotaAndANewConnectionGetsNothingDuringThePause() throws Exception {
        write("read", 1000);
        write("read", 1000);
        limit("client-id", "hungry", "consumer_byte_rate", 1);
        FetchResponseData first = fetch("hungry");
        assertThat(first.responses().get(0).partitions().get(0).records().sizeInBytes())
                .isBetween(1000, 1999);
        assertThat(first.throttleTimeMs()).isGreaterThan(1_000_000);
        FetchResponseData second = fetch("hungry");
        assertThat(second.responses()).isEmpty();
        assertThat(second.throttleTimeMs()).isPositive();
        assertThat(fetch("hungry", 7).responses()).as("with a made-up session").isEmpty();
        assertThat(fetch("free").throttleTimeMs()).isZero();
    }

    @Test
    void whoHasSatOutItsPauseIsServedThoughOthersHaveUsedTheQuotaMeanwhile() throws Exception {
        write("read", 1000);
        limit("client-id", "shared", "consumer_byte_rate", 1_000_000);
        try (Wire lasting = new Wire(node.door().port())) {
            assertThat(fetch(lasting, "shared", 0).responses()).isNotEmpty();
            limit("client-id", "shared", "consumer_byte_rate", 1);
            assertThat(fetch("shared").throttleTimeMs()).isPositive();
            assertThat(fetch(lasting, "shared", 0).responses()).isNotEmpty();
        }
    }

    private static FetchResponseData fetch(String clientId) throws IOException {
        return fetch(clientId, 0);
    }

    private static FetchResponseData fetch(String clientId, int sessionId) throws IOException {
        try (Wire wire = new Wire(node.door().port())) {
            return fetch(wire, clientId, sessionId);
        }
    }

    private static FetchResponseData fetch(Wire wire, String clientId, int sessionId) throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setSessionId(sessionId)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic("read")
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20)))));
        return send(wire, clientId, 12, request).receive().read(ApiKeys.FETCH, 12, new FetchResponseData());
    }

    @Test
    void thePauseForRequestTimeIsToldWhereTheVersionCanAndToNobodyElse() throws Exception {
        limit("client-id", "busy", "request_percentage", 1e-9);
        assertThat(pauseOfVersions("busy", 2)).isBetween(1, 1000);
        assertThat(pauseOfVersions("busy", 0)).isZero();
        assertThat(pauseOfVersions("free", 2)).isZero();
    }

    private static int pauseOfVersions(String clientId, int version) throws IOException {
        try (Wire wire = new Wire(node.door().port())) {
            return send(wire, clientId, version, new ApiVersionsRequestData())
                    .receive()
                    .read(ApiKeys.API_VERSIONS, version, new ApiVersionsResponseData())
                    .throttleTimeMs();
        }
    }

    @Test
    void topicsAreRefusedWhileThePartitionsBeforeThemAreNotPaidFor() throws Exception {
        limit("client-id", "builder", "controller_mutation_rate", 0.001);
        try (Admin first = admin("builder");
                Admin second = admin("builder")) {
            first.createTopics(
                            List.of(new NewTopic("tried", 3, (short) 1)), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            first.createTopics(List.of(new NewTopic("wide", 3, (short) 1)))
                    .all()
                    .get();
            var more = second.createTopics(
                    List.of(new NewTopic("more", 1, (short) 1)),
                    new CreateTopicsOptions().retryOnQuotaViolation(false));
            assertThatThrownBy(more.all()::get)
                    .cause()
                    .isInstanceOfSatisfying(
                            ThrottlingQuotaExceededException.class,
                            refused -> assertThat(refused.throttleTimeMs()).isBetween(2_000_000, 3_000_000));
        }
        assertThat(admin.listTopics().names().get()).contains("wide").doesNotContain("more");
    }

    @Test
    void connectionsOfAnAddressFarAboveItsQuotaAreClosed() throws Exception {
        limit("ip", "127.0.0.7", "connection_creation_rate", 1);
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 30; i++)
            sockets.add(new Socket("127.0.0.1", node.door().port(), InetAddress.getByName("127.0.0.7"), 0));
        assertThat(sockets.stream().map(ThrottlingTest::isAnswered).toList()).contains(true, false);
        assertThat(pauseOfVersions("free", 2)).isZero();
    }

    private static boolean isAnswered(Socket socket) {
        try (socket) {
            socket.setSoTimeout((int) KafkaNode.PATIENCE.toMillis());
            socket.getOutputStream().write(Wire.request(ApiKeys.API_VERSIONS, 0, 1, new ApiVersionsRequestData()));
            return socket.getInputStream().read() >= 0;
        } catch (java.net.SocketException reset) {
            return false;
        } catch (IOException neither) {
            throw new UncheckedIOException(neither);
        }
    }
}
