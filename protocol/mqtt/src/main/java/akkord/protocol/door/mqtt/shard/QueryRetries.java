package akkord.protocol.door.mqtt.shard;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Repeats failed queries of shards until their time is up. The queries of the same shards wait together until one probe has succeeded, so
 * thousands of clients do not slow down a node that is loading those shards. Any thread.
 */
final class QueryRetries {

    private static final long BACKOFF_MILLIS_MIN = 10;
    private static final long BACKOFF_MILLIS_MAX = 500;

    private final Function<Set<Integer>, CompletionStage<?>> probe;
    private final Function<Duration, CompletionStage<Void>> pause;
    private final LongSupplier nowMillis;
    private final long timeoutMillis;
    private final Map<Set<Integer>, CompletableFuture<Void>> probes = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /** @param probe fails unless all its shards are loaded */
    QueryRetries(
            Function<Set<Integer>, CompletionStage<?>> probe,
            Function<Duration, CompletionStage<Void>> pause,
            LongSupplier nowMillis,
            long timeoutMillis) {
        this.probe = probe;
        this.pause = pause;
        this.nowMillis = nowMillis;
        this.timeoutMillis = timeoutMillis;
    }

    <T> CompletionStage<T> run(Set<Integer> shards, Supplier<CompletionStage<T>> query) {
        return runAfter(CompletableFuture.completedFuture(null), shards, query, nowMillis.getAsLong());
    }

    /** Failed queries are no longer repeated. */
    void close() {
        isClosed = true;
    }

    private <T> CompletionStage<T> runAfter(
            CompletionStage<Void> probed, Set<Integer> shards, Supplier<CompletionStage<T>> query, long beganMillis) {
        return probed.thenCompose(loaded -> query.get()).exceptionallyCompose(failure -> {
            long elapsedMillis = nowMillis.getAsLong() - beganMillis;
            if (isClosed || elapsedMillis >= timeoutMillis) return CompletableFuture.failedFuture(failure);
            long backoffMillis = Math.min(BACKOFF_MILLIS_MAX, BACKOFF_MILLIS_MIN + elapsedMillis / 4);
            return runAfter(nextProbe(shards, Duration.ofMillis(backoffMillis)), shards, query, beganMillis);
        });
    }

    /** Joins the probe that is due or under way, if there is one. */
    private CompletionStage<Void> nextProbe(Set<Integer> shards, Duration backoff) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> earlier = probes.putIfAbsent(shards, own);
        if (earlier != null) return earlier;
        pause.apply(backoff).thenCompose(paused -> probe.apply(shards)).whenComplete((loaded, failure) -> {
            // Removed first, because its queries may ask for the next probe at once.
            probes.remove(shards);
            if (failure == null) own.complete(null);
            else own.completeExceptionally(failure);
        });
        return own;
    }
}
