package akkord.protocol.door.grpc;

import static akkord.protocol.door.grpc.DoorCalls.one;
import static akkord.protocol.door.grpc.SecuredDoor.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.grpc.SecuredDoor.Client;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.DescribeTopicResponse;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.User;
import akkord.protocol.security.authentication.ClusterSecret;
import com.google.protobuf.Message;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status.Code;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passwords, rights that change under a stream, and quotas. */
class SecuredCallsTest {
    private static final String KILOBYTE = "x".repeat(1000);

    private static SecuredDoor door;
    private static Client admin;

    @BeforeAll
    static void open() {
        door = new SecuredDoor("SASL_PLAINTEXT", Map.of(), "");
        admin = door.user("admin");
    }

    @AfterAll
    static void close() throws Exception {
        door.close();
    }

    /** With all rights on the topic of its name, which has one record. */
    private static Client owner(String name) {
        admin.produce(one(name, KILOBYTE));
        door.allow(name, Operation.ALL, Resource.topic(name));
        return door.user(name);
    }

    private static RunningDoor.Stream<ProduceRequest, ProduceResponse> writing(Client client, ProduceRequest first) {
        return client.open("akkord.v1.Producer/ProduceStream", first, ProduceResponse.getDefaultInstance());
    }

    @Test
    void wrongCredentialsAreRefusedAlsoOnAConnectionThatHasShownGoodOnes() {
        admin.topics();
        Map.of(
                        SecuredDoor.basic("admin", "guess"),
                        "invalid user name or password",
                        SecuredDoor.basic("unknown", SecuredDoor.PASSWORD),
                        "invalid user name or password",
                        Map.of("authorization", "Basic !!"),
                        "Base64",
                        Map.of("authorization", "Bearer abc"),
                        "needs credentials",
                        Map.of("akkord-node", "no secret"),
                        "no node of this cluster")
                .forEach((headers, sentence) ->
                        assertRefused(new Client(admin.channel(), headers)::topics, Code.UNAUTHENTICATED, sentence));
    }

    @Test
    void aCallThatOffersTheUpgradeIsAnsweredInHttp2AndNeedsCredentials() throws Exception {
        Message list = ListTopicsRequest.getDefaultInstance();

        assertThat(call(HttpClient.newHttpClient(), "admin", "Topics/List", list))
                .contains("elsewhere");
        assertThat(call(HttpClient.newHttpClient(), "nobody", "Topics/List", list))
                .isEmpty();
    }

    @Test
    void loginsRightsAndQuotasHoldOnAConnectionThatWasUpgraded() throws Exception {
        owner("upgraded");
        HttpClient client = HttpClient.newHttpClient();
        String produce = "Producer/Produce";
        assertThat(call(client, "upgraded", produce, one("upgraded", "small"))).isNotEmpty();
        assertThat(call(client, "upgraded", produce, one("upgraded", KILOBYTE.repeat(900))))
                .isNotEmpty();

        assertThat(call(client, "nobody", produce, one("upgraded", "a"))).isEmpty();
        assertThat(call(client, "upgraded", produce, one("elsewhere", "a"))).isEmpty();
        door.limit("upgraded", Map.of(QuotaKind.PRODUCER_BYTE_RATE, 1.0));
        assertThat(call(client, "upgraded", produce, one("upgraded", KILOBYTE))).isNotEmpty();
        assertThat(call(client, "upgraded", produce, one("upgraded", "above"))).isEmpty();
    }

    /** The JDK's client begins with {@code Upgrade: h2c}. It shows no trailers: a refusal is an answer without a message. */
    private static String call(HttpClient client, String user, String method, Message message) throws Exception {
        byte[] bytes = message.toByteArray();
        byte[] framed = ByteBuffer.allocate(5 + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
        HttpRequest call = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + door.running.door.port() + "/akkord.v1." + method))
                .header("content-type", "application/grpc")
                .header(
                        "authorization",
                        SecuredDoor.basic(user, SecuredDoor.PASSWORD).get("authorization"))
                .POST(HttpRequest.BodyPublishers.ofByteArray(framed))
                .build();
        HttpResponse<String> answer = client.sendAsync(call, HttpResponse.BodyHandlers.ofString())
                .get(RunningDoor.SECONDS_MAX, TimeUnit.SECONDS);
        assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(answer.statusCode()).isEqualTo(200);
        return answer.body();
    }

    @Test
    void theTokenOfANodeIsGoodOnlyForItsMethod() {
        String token = ClusterSecret.of(SecuredDoor.SECRET, Clock.systemUTC()).token("akkord.v1.Topics/List");
        Client node = door.client(InsecureChannelCredentials.create(), Map.of("akkord-node", token));
        assertThat(node.topics()).contains("elsewhere");
        assertRefused(() -> node.create("replayed", 1), Code.UNAUTHENTICATED, "no node of this cluster");
    }

    @Test
    void aFirstRequestFarAboveTheBoundOnStrangersIsServedOrToldWhyNot() {
        ProduceRequest large = one("large", KILOBYTE.repeat(900));
        assertThat(door.user("admin").produce(large).getPositionsCount()).isOne();
        Client guessing = door.client(InsecureChannelCredentials.create(), SecuredDoor.basic("admin", "guess"));
        assertRefused(() -> guessing.produce(large), Code.UNAUTHENTICATED, "invalid user name");
    }

    @Test
    void writingCreatesATopicOnlyForThoseWhoMayCreateIt() {
        Client writer = door.user("writer");
        door.allow("writer", Operation.WRITE, Resource.topic("new"));
        assertRefused(() -> writer.produce(one("new", "a")), Code.NOT_FOUND, "new");
        door.allow("writer", Operation.CREATE, Resource.topic("new"));
        writer.produce(one("new", "a"));
        assertThat(writer.topics()).containsExactly("new");
        assertRefused(() -> writer.fetch("new", 0), Code.PERMISSION_DENIED, "READ on topic new");
        var described = writer.call(
                "akkord.v1.Topics/Describe",
                DescribeTopicRequest.newBuilder().setName("new").build(),
                DescribeTopicResponse.getDefaultInstance());
        assertThat(described.getTopic().getPartitionsCount()).isOne();
        assertThat(described.getTopic().getConfigList()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"idle", "busy"})
    void aStreamEndsWithoutAnotherRecordWhenItsRightIsTakenAway(String topic) throws Exception {
        admin.produce(one(topic, "before"));
        Runnable revoke = door.allow("reader", Operation.READ, Resource.topic(topic));
        var stream = door.user("reader").follow(topic);
        assertThat(stream.next().toString()).contains("before");
        revoke.run();
        if (topic.equals("busy")) admin.produce(one(topic, "after"));
        DoorCalls.assertRefused(stream.end(), Code.PERMISSION_DENIED, "READ on topic " + topic);
    }

    @Test
    void streamsEndWhenTheirUserIsRemoved() throws Exception {
        Client leaver = owner("leaver");
        var writing = writing(leaver, one("leaver", "a"));
        writing.next();
        var reading = leaver.follow("leaver");
        reading.next();
        door.running.node.change(SecurityChange.ofUsers(List.of(new User("leaver", List.of()))));
        DoorCalls.assertRefused(reading.end(), Code.UNAUTHENTICATED, "were changed");
        DoorCalls.assertRefused(writing.end(), Code.UNAUTHENTICATED, "were changed");
    }

    @Test
    void whatWasWrittenBeforeARefusedRequestIsAcknowledgedAndNothingBehindItIsWritten() throws Exception {
        var stream = writing(owner("mixer"), one("mixer", "a"))
                .send(one("foreign", "b"))
                .send(one("mixer", "c"));
        assertThat(stream.next().getPositions(0).getOffset()).isOne();
        DoorCalls.assertRefused(stream.end(), Code.PERMISSION_DENIED, "WRITE on topic foreign");
        assertThat(admin.fetch("mixer", 0).getPartitions(0).getHighWatermark()).isEqualTo(2);
    }

    @Test
    void aStreamAboveItsQuotaIsNotReadUntilThatIsLiftedWhileOthersWrite() throws Exception {
        Client eager = owner("eager");
        door.limit("eager", Map.of(QuotaKind.PRODUCER_BYTE_RATE, 1.0));
        var stream = writing(eager, one("eager", KILOBYTE)).send(one("eager", "held"));
        stream.next();
        assertRefused(() -> eager.produce(one("eager", "single")), Code.RESOURCE_EXHAUSTED, "producer_byte_rate");
        assertThat(admin.produce(one("eager", "other")).getPositions(0).getOffset())
                .isEqualTo(2);
        door.limit("eager", Map.of());
        assertThat(stream.next().getPositions(0).getOffset()).isEqualTo(3);
    }

    @Test
    void aReaderAboveItsQuotaGetsNothingMoreUntilThatIsLifted() throws Exception {
        Client hungry = owner("hungry");
        door.limit("hungry", Map.of(QuotaKind.CONSUMER_BYTE_RATE, 1.0));
        hungry.fetch("hungry", 0);
        var stream = hungry.follow("hungry");
        assertRefused(() -> hungry.fetch("hungry", 0), Code.RESOURCE_EXHAUSTED, "consumer_byte_rate");
        hungry.produce(one("hungry", "later"));
        door.limit("hungry", Map.of());
        assertThat(stream.next().getPartitions(0).getRecordsCount())
                .as("read only now")
                .isEqualTo(2);
    }

    @Test
    void batchCallsCreateNoTopicWithoutThatRightAndCountAgainstQuotas() throws Exception {
        Client batcher = owner("batcher");
        door.allow("batcher", Operation.WRITE, Resource.topic("unmade"));
        LocateTopicRequest locate =
                LocateTopicRequest.newBuilder().setTopic("unmade").build();
        assertRefused(
                () -> batcher.call(BatchRequests.LOCATE, locate, TopicLayout.getDefaultInstance()),
                Code.NOT_FOUND,
                "unmade");
        ProduceBatchesRequest.Builder request = BatchRequests.request("unmade", 0, BatchRequests.batch(KILOBYTE));
        ProduceBatchesResponse produced = ProduceBatchesResponse.getDefaultInstance();
        assertThat(batcher.call(BatchRequests.PRODUCE, request.build(), produced)
                        .getError()
                        .getCode())
                .isEqualTo(Code.NOT_FOUND.value());

        door.limit("batcher", Map.of(QuotaKind.PRODUCER_BYTE_RATE, 1.0, QuotaKind.CONSUMER_BYTE_RATE, 1.0));
        var writing =
                batcher.open(BatchRequests.PRODUCE, request.setTopic("batcher").build(), produced);
        writing.next();
        assertRefused(() -> batcher.produce(one("batcher", "single")), Code.RESOURCE_EXHAUSTED, "producer_byte_rate");
        var reading = batcher.open(
                BatchRequests.FETCH,
                DoorCalls.from("batcher", 0, DoorCalls.earliest()),
                FetchResponse.getDefaultInstance());
        reading.halfClose().next();
        assertRefused(() -> batcher.fetch("batcher", 0), Code.RESOURCE_EXHAUSTED, "consumer_byte_rate");
        writing.cancel();
        reading.cancel();
    }

    @Test
    void partitionsCountWhenTheyWereCreated() {
        Client builder = owner("builder");
        door.allow("builder", Operation.CREATE, Resource.CLUSTER);
        door.limit("builder", Map.of(QuotaKind.CONTROLLER_MUTATION_RATE, 0.1));
        assertRefused(() -> builder.create("builder", 1000), Code.ALREADY_EXISTS, "builder");
        builder.create("wide", 5);
        assertRefused(() -> builder.create("more", 1), Code.RESOURCE_EXHAUSTED, "controller_mutation_rate");
    }
}
