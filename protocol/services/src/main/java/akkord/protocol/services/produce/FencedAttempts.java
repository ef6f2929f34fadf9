package akkord.protocol.services.produce;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.services.client.Appender;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The attempts of one write. Each but the first waits for the fence, whose refusal ends the write with an unknown outcome. */
final class FencedAttempts implements Supplier<CompletableFuture<AppendResult>> {

    private static final AppendResult FENCED = new AppendResult.NotAppended(new Refusal(
            ErrorCode.REQUEST_TIMED_OUT,
            "the write was given up after a leader change; its records may or may not be written"));

    private final Supplier<CompletableFuture<AppendResult>> attempt;
    private final Appender.Fence fence;
    private final AtomicBoolean wasSent = new AtomicBoolean();

    FencedAttempts(Supplier<CompletableFuture<AppendResult>> attempt, Appender.Fence fence) {
        this.attempt = attempt;
        this.fence = fence;
    }

    @Override
    public CompletableFuture<AppendResult> get() {
        if (!wasSent.getAndSet(true)) return attempt.get();
        return fence.allowsRetry()
                .exceptionally(unknown -> false)
                .thenCompose(isAllowed -> isAllowed ? attempt.get() : CompletableFuture.completedFuture(FENCED))
                .toCompletableFuture();
    }
}
