package akkord.protocol.services.produce;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.grpc.v1.FencingToken;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.services.client.Appender;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** The attempts of one write. Each waits for the fence, whose refusal ends the write with an unknown outcome. */
final class FencedAttempts implements Supplier<CompletableFuture<AppendResult>> {

    private static final AppendResult FENCED = new AppendResult.NotAppended(new Refusal(
            ErrorCode.REQUEST_TIMED_OUT,
            "the write was given up, because a connection with a record in its batch was taken over or has failed, or this node cannot "
                    + "reach the others; its records may or may not be written, so reconnect and send them again"));

    private final Function<Optional<FencingToken>, CompletableFuture<AppendResult>> attempt;
    private final Appender.Fence fence;
    private final AtomicBoolean wasSent = new AtomicBoolean();

    FencedAttempts(Function<Optional<FencingToken>, CompletableFuture<AppendResult>> attempt, Appender.Fence fence) {
        this.attempt = attempt;
        this.fence = fence;
    }

    @Override
    public CompletableFuture<AppendResult> get() {
        return fence.permit(wasSent.getAndSet(true))
                .handle((token, refused) ->
                        refused == null ? attempt.apply(token) : CompletableFuture.completedFuture(FENCED))
                .thenCompose(result -> result)
                .toCompletableFuture();
    }
}
