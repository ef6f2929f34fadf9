package akkord.protocol.schema;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of values that are loaded asynchronously. An old value is still served while it is loaded again in the background,
 * and if that fails. The absence of a value is never cached. Thread-safe.
 */
final class RefreshedCache<K, V> {

    @FunctionalInterface
    interface Loader<K, V> {
        /** @param cached the present value, which the loader may return if it is still right; null if there is none */
        CompletableFuture<Optional<V>> load(K key, @Nullable V cached);
    }

    private static final class Entry<V> {
        final V value;
        final CompletableFuture<Optional<V>> answer;
        volatile long refreshAtNanos;

        Entry(V value, long refreshAtNanos) {
            this.value = value;
            this.answer = CompletableFuture.completedFuture(Optional.of(value));
            this.refreshAtNanos = refreshAtNanos;
        }
    }

    private final Cache<K, Entry<V>> entries;
    private final Loader<K, V> loader;
    private final long refreshNanos;
    private final LongSupplier nanoTime;

    /** The loads whose results will be cached. Guarded by {@code this}. */
    private final Map<K, CompletableFuture<Optional<V>>> loading = new HashMap<>();

    RefreshedCache(
            long bytesMax, ToIntFunction<V> bytes, long refreshNanos, LongSupplier nanoTime, Loader<K, V> loader) {
        // A heavier value would evict all others, or be evicted at once and loaded for each use.
        int weightMax = (int) Math.max(1, Math.min(Integer.MAX_VALUE, bytesMax / 2));
        this.entries = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(bytesMax)
                .<K, Entry<V>>weigher((key, entry) -> Math.min(weightMax, bytes.applyAsInt(entry.value)))
                .build();
        this.loader = loader;
        this.refreshNanos = refreshNanos;
        this.nanoTime = nanoTime;
    }

    /** An empty result comes from a load that began after this call. */
    CompletableFuture<Optional<V>> get(K key) {
        Entry<V> entry = entries.getIfPresent(key);
        if (entry == null) {
            CompletableFuture<Optional<V>> earlier = inProgress(key);
            if (earlier == null) return load(key);
            return earlier.thenCompose(
                    value -> value.isPresent() ? CompletableFuture.completedFuture(value) : load(key));
        }
        long now = nanoTime.getAsLong();
        if (now - entry.refreshAtNanos >= 0) {
            entry.refreshAtNanos = now + refreshNanos;
            load(key);
        }
        return entry.answer;
    }

    /** The result of a load that begins after this call. */
    CompletableFuture<Optional<V>> fresh(K key) {
        CompletableFuture<Optional<V>> earlier = inProgress(key);
        return earlier == null ? load(key) : earlier.thenCompose(outdated -> load(key));
    }

    /** Also keeps a load that is in progress from caching its result. */
    synchronized void invalidate(K key) {
        loading.remove(key);
        entries.invalidate(key);
    }

    private synchronized @Nullable CompletableFuture<Optional<V>> inProgress(K key) {
        return loading.get(key);
    }

    /** Starts a load, or joins the one in progress. */
    private CompletableFuture<Optional<V>> load(K key) {
        CompletableFuture<Optional<V>> result = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<Optional<V>> other = loading.putIfAbsent(key, result);
            if (other != null) return other;
        }
        Entry<V> cached = entries.getIfPresent(key);
        loader.load(key, cached == null ? null : cached.value).whenComplete((value, failure) -> {
            synchronized (this) {
                if (loading.remove(key, result) && failure == null) store(key, value);
            }
            if (failure == null) result.complete(value);
            else result.completeExceptionally(failure);
        });
        return result;
    }

    private void store(K key, Optional<V> value) {
        if (value.isEmpty()) entries.invalidate(key);
        else entries.put(key, new Entry<>(value.get(), nanoTime.getAsLong() + refreshNanos));
    }
}
