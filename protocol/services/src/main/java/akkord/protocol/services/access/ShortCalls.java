package akkord.protocol.services.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akkord.protocol.call.CallKind;
import akkord.protocol.call.NodeCalls;
import akkord.protocol.metadata.NodeImage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One kind of small, frequent call to another node, which costs a fraction of a gRPC call (decision 120). Any such call may be declined, and
 * the caller then uses gRPC. Results arrive on an event loop, so their callbacks must not block. Checks no rights. Any thread.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public final class ShortCalls<Q extends Message, R extends Message> {

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    /** A larger read, as of thousands of partitions, would hold up the other node's event loop. */
    private static final int READ_REQUEST_BYTES_MAX = 32 << 10;

    private final NodeCalls calls;
    private final CallKind kind;
    private final Parser<Q> requests;
    private final Parser<R> responses;

    public ShortCalls(ActorSystem<?> system, CallKind kind, Parser<Q> requests, Parser<R> responses) {
        this.calls = NodeCalls.of(system);
        this.kind = kind;
        this.requests = requests;
        this.responses = responses;
    }

    /**
     * Starts to answer the other nodes.
     *
     * @param handler runs on an event loop. It declines a call by failing, so it must then have changed nothing. Its result is cancelled
     *     when the caller no longer waits
     */
    public void serve(Function<Q, CompletionStage<R>> handler) {
        calls.serve(kind, request -> {
            try {
                return map(
                        handler.apply(parse(requests, request)).toCompletableFuture(),
                        response -> Optional.of(response.toByteArray()));
            } catch (RuntimeException repeatedThroughGrpc) {
                return completedFuture(Optional.empty());
            }
        });
    }

    /** Whether a call to the node is worth trying now. */
    public boolean canCall(NodeImage node) {
        return calls.links().canCall(node);
    }

    /** Gives nothing if the call is declined, and fails if its outcome is unknown. Cancelling the result cancels the handler's. */
    public CompletableFuture<Optional<R>> call(NodeImage node, Q request, Duration timeout) {
        if (!canCall(node)) return completedFuture(Optional.empty());
        return map(
                calls.links().call(node, kind, request.toByteArray(), timeout),
                response -> response.map(bytes -> parse(responses, bytes)));
    }

    /**
     * Makes a call that changes nothing. If it is large, declined, slow or lost, the gRPC call is made after all, and its result counts.
     *
     * @param grpc makes the same read through the node's gRPC port
     */
    public CompletionStage<R> read(NodeImage node, Q request, Function<Q, CompletionStage<R>> grpc) {
        if (request.getSerializedSize() > READ_REQUEST_BYTES_MAX) return grpc.apply(request);
        return call(node, request, READ_TIMEOUT)
                .exceptionally(lost -> Optional.empty())
                .thenCompose(response -> response.isPresent() ? completedFuture(response.get()) : grpc.apply(request));
    }

    /** As {@code thenApply}, but cancelling the result also cancels the source. */
    private static <A, B> CompletableFuture<B> map(CompletableFuture<A> source, Function<A, B> mapping) {
        CompletableFuture<B> result = source.thenApply(mapping);
        result.whenComplete((value, failure) -> {
            if (result.isCancelled()) source.cancel(false);
        });
        return result;
    }

    private static <M> M parse(Parser<M> parser, byte[] bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("a node has sent a malformed message", malformed);
        }
    }
}
