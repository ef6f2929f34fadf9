package akkord.client;

import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.ProduceBatchesRequest;
import akkord.protocol.grpc.v1.ProduceBatchesResponse;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The stream of {@code Batches.Produce} on one connection, opened on first use. */
final class BatchLink {

    private final AkkordClient node;
    private @Nullable AnswerStream<ProduceBatchesRequest, ProduceBatchesResponse> stream;

    BatchLink(AkkordClient node) {
        this.node = node;
    }

    AkkordClient node() {
        return node;
    }

    void send(ProduceBatchesRequest request) {
        if (stream == null) stream = node.talk(BatchesMethods.PRODUCE, request);
        else stream.say(request);
    }

    /** The response to the oldest unanswered request. After a {@link ServerRefusedException} the link must be closed. */
    ProduceBatchesResponse awaitAnswer(Duration within) throws InterruptedException {
        return Failover.awaitAnswer(Objects.requireNonNull(stream, "a request was sent"), within);
    }

    /** Ends the stream, but not its connection. */
    void close() {
        if (stream != null) stream.close();
        stream = null;
    }
}
