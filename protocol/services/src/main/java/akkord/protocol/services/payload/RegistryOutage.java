package akkord.protocol.services.payload;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Remembers that a lookup in the registry has failed. Without this, each partition of a query and each page of a consumer would wait
 * for the registry's whole timeout before it falls back to the stored bytes. Thread-safe.
 */
public final class RegistryOutage {

    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long WAIT_MILLIS = 200;

    private volatile long untilNanos = System.nanoTime();

    /** During an outage the result fails after a short wait. The lookup continues, and its success ends the outage. */
    <T> CompletableFuture<T> limit(CompletableFuture<T> lookup) {
        if (lookup.isDone() && !lookup.isCompletedExceptionally()) return lookup;
        CompletableFuture<T> result = new CompletableFuture<>();
        if (System.nanoTime() - untilNanos < 0)
            CompletableFuture.delayedExecutor(WAIT_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> result.completeExceptionally(new RefusedException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "the schema registry does not answer; it needs a majority of the journal's voters")));
        lookup.whenComplete((value, failure) -> {
            untilNanos = System.nanoTime() + (failure == null ? 0 : REMEMBERED_NANOS);
            if (failure == null) result.complete(value);
            else result.completeExceptionally(failure);
        });
        return result;
    }
}
