package akkord.protocol.services.access;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akkord.protocol.call.CallKind;
import akkord.protocol.call.CallLinks;
import akkord.protocol.call.NodeCalls;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A node calls itself. A request's topic tells the handler what to do, and the response's topic names the way it took. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShortCallsTest {

    private static final NodeImage NODE = new NodeImage(2, "life", "127.0.0.1", 0, 0, 0, null, "test", NodeStatus.UP);

    private final ActorTestKit kit = ActorTestKit.create();
    private final CompletableFuture<PartitionRecords> waiting = new CompletableFuture<>();

    ShortCallsTest() {
        NodeCalls node = NodeCalls.of(kit.system());
        node.use(new CallLinks() {
            @Override
            public boolean canCall(NodeImage any) {
                return true;
            }

            @Override
            public CompletableFuture<Optional<byte[]>> call(
                    NodeImage any, CallKind kind, byte[] request, Duration timeout) {
                return node.handler(kind.code()).answer(request);
            }
        });
        calls().serve(request -> switch (request.getTopic()) {
            case "decline" -> throw new IllegalStateException("not loaded");
            case "lose" -> CompletableFuture.failedFuture(new IOException("reset"));
            case "wait" -> waiting;
            default -> response("short");
        });
    }

    @AfterAll
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aReadNeedsNoGrpcCall() {
        assertThat(wayOf("read")).isEqualTo("short");
    }

    @Test
    void aReadThatIsLargeDeclinedOrLostGoesThroughGrpc() {
        assertThat(wayOf("x".repeat(40_000))).isEqualTo("grpc");
        assertThat(wayOf("decline")).isEqualTo("grpc");
        assertThat(wayOf("lose")).isEqualTo("grpc");
    }

    @Test
    void aWriterCanTellADeclinedCallFromALostOne() {
        assertThat(call("decline")).isCompletedWithValue(Optional.empty());
        assertThat(call("lose")).isCompletedExceptionally();
    }

    @Test
    void cancellingACallCancelsItsHandler() {
        call("wait").cancel(false);

        assertThat(waiting).isCancelled();
    }

    private CompletableFuture<Optional<PartitionRecords>> call(String request) {
        return calls().call(NODE, request(request), CallLinks.FOREVER);
    }

    private String wayOf(String request) {
        return calls().read(NODE, request(request), same -> response("grpc"))
                .toCompletableFuture()
                .join()
                .getTopic();
    }

    private ShortCalls<PartitionFetch, PartitionRecords> calls() {
        return new ShortCalls<>(kit.system(), CallKind.LOG_ENDS, PartitionFetch.parser(), PartitionRecords.parser());
    }

    private static PartitionFetch request(String topic) {
        return PartitionFetch.newBuilder().setTopic(topic).build();
    }

    private static CompletionStage<PartitionRecords> response(String topic) {
        return completedFuture(PartitionRecords.newBuilder().setTopic(topic).build());
    }
}
