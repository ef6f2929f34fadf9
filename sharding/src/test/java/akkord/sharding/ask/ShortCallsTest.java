package akkord.sharding.ask;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.services.access.ShortCalls;
import akkord.sharding.group.Members;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Two members of a cluster. A request's topic tells the responder what to do, and the response's topic names the way it took. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShortCallsTest {

    private static final String LARGE = "x".repeat(40_000);

    private final Members members = new Members();
    private final ActorSystem<?> caller = members.start();
    private final NodeImage node;

    ShortCallsTest() {
        ActorSystem<?> called = members.start();
        node = new NodeImage(
                2, "life", "127.0.0.1", 0, 0, called.address().getPort().orElseThrow(), null, "test", NodeStatus.UP);
        calls(called, 5).serve(request -> switch (request.getTopic()) {
            case "fail" -> throw new IllegalStateException("not loaded");
            case "hang" -> new CompletableFuture<>();
            case "swell" -> response(LARGE);
            default -> response("actor");
        });
    }

    @AfterAll
    void stop() {
        members.close();
    }

    /** A slow response rightly falls back to gRPC, as the first one may on a busy machine. */
    @Test
    void aSmallReadNeedsNoGrpcCall() {
        TestProbe.create(caller).awaitAssert(Duration.ofSeconds(60), () -> assertThat(wayOf("small", 5))
                .isEqualTo("actor"));
    }

    @Test
    void largeMessagesGoThroughGrpc() {
        assertThat(wayOf(LARGE, 5)).isEqualTo("grpc");
        assertThat(wayOf("swell", 5)).isEqualTo("grpc");
    }

    @Test
    void aReadThatFailsOrHangsIsRepeatedThroughGrpc() {
        assertThat(wayOf("fail", 5)).isEqualTo("grpc");
        assertThat(wayOf("hang", 5)).isEqualTo("grpc");
    }

    @Test
    void aClusterThatMayHaveOlderNodesUsesGrpc() {
        assertThat(wayOf("small", 4)).isEqualTo("grpc");
    }

    private String wayOf(String request, int featureLevel) {
        return calls(caller, featureLevel)
                .call(node, PartitionFetch.newBuilder().setTopic(request).build(), same -> response("grpc"))
                .toCompletableFuture()
                .join()
                .getTopic();
    }

    private static ShortCalls<PartitionFetch, PartitionRecords> calls(ActorSystem<?> system, int featureLevel) {
        return new ShortCalls<>(system, () -> featureLevel, "reads", PartitionFetch.class, PartitionRecords.class);
    }

    private static CompletionStage<PartitionRecords> response(String topic) {
        return completedFuture(PartitionRecords.newBuilder().setTopic(topic).build());
    }
}
