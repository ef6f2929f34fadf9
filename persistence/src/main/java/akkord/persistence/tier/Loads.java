package akkord.persistence.tier;

import akkord.protocol.partition.RemoteReadException;
import akkord.protocol.partition.RemoteReadPendingException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache whose values are loaded on other threads, one load for all readers of a key. It drops the least recently used values
 * above a total weight. A failure is remembered for a moment, so that the readers that waited get it. Thread-safe.
 */
final class Loads<K, V> {

    private static final long FAILURE_KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Bounds the number of entries, whatever their size. */
    private final long weightMin;

    private final long weightMax;
    private final ToLongFunction<V> weigher;
    private final Consumer<V> onDrop;
    private final Executor threads;
    private final int loadingMax;

    private final Map<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long weight;
    private int loading;

    /** Runs on a thread that may block. */
    interface Loader<V> {
        V load() throws IOException;
    }

    private final class Entry {
        final CompletableFuture<Void> done = new CompletableFuture<>();

        @Nullable
        V value;

        @Nullable
        String failure;

        long failedNanos;
        /** 0 while it is being loaded. */
        long weight;
    }

    Loads(
            long weightMin,
            long weightMax,
            ToLongFunction<V> weigher,
            Consumer<V> onDrop,
            Executor threads,
            int loadingMax) {
        this.weightMin = weightMin;
        this.weightMax = weightMax;
        this.weigher = weigher;
        this.onDrop = onDrop;
        this.threads = threads;
        this.loadingMax = loadingMax;
    }

    /**
     * @throws RemoteReadPendingException if the value is being loaded
     * @throws RemoteReadException if its load has just failed, or too many loads are waiting
     */
    synchronized V get(K key, Loader<V> loader) throws IOException {
        Entry entry = current(key);
        if (entry == null && loading >= loadingMax)
            throw new RemoteReadException(
                    loading + " reads wait for the object store already (akkord.store.reads-waiting-max); retry");
        if (entry == null) entry = start(key, loader);
        if (entry.value != null) return entry.value;
        if (entry.failure != null) throw new RemoteReadException(entry.failure);
        throw new RemoteReadPendingException(entry.done);
    }

    /** Starts a load unless many are waiting. Returns the value if it is loaded. */
    synchronized @Nullable V prefetch(K key, Loader<V> loader) {
        Entry entry = current(key);
        if (entry == null && loading < loadingMax / 2) start(key, loader);
        return entry == null ? null : entry.value;
    }

    private @Nullable Entry current(K key) {
        Entry entry = entries.get(key);
        if (entry == null || entry.failure == null || System.nanoTime() - entry.failedNanos < FAILURE_KEPT_NANOS)
            return entry;
        weight -= entry.weight;
        entries.remove(key);
        return null;
    }

    private Entry start(K key, Loader<V> loader) {
        Entry entry = new Entry();
        entries.put(key, entry);
        loading++;
        threads.execute(() -> {
            try {
                finish(entry, loader.load(), null);
            } catch (IOException | RuntimeException failed) {
                finish(
                        entry,
                        null,
                        failed instanceof IOException ? String.valueOf(failed.getMessage()) : failed.toString());
            }
        });
        return entry;
    }

    private void finish(Entry entry, @Nullable V value, @Nullable String failure) {
        List<V> dropped = new ArrayList<>();
        synchronized (this) {
            loading--;
            entry.value = value;
            entry.failure = failure;
            entry.failedNanos = System.nanoTime();
            entry.weight = Math.max(weightMin, value == null ? 0 : weigher.applyAsLong(value));
            weight += entry.weight;
            for (Iterator<Entry> oldest = entries.values().iterator(); weight > weightMax && oldest.hasNext(); ) {
                Entry next = oldest.next();
                if (next == entry || next.weight == 0) continue;
                oldest.remove();
                weight -= next.weight;
                if (next.value != null) dropped.add(next.value);
            }
        }
        entry.done.complete(null);
        dropped.forEach(onDrop);
    }

    /** Drops the key's entry if it still has this value, so that it is loaded again. */
    void drop(K key, V value) {
        synchronized (this) {
            Entry entry = entries.get(key);
            if (entry == null || entry.value != value) return;
            entries.remove(key);
            weight -= entry.weight;
        }
        onDrop.accept(value);
    }

    synchronized long weight() {
        return weight;
    }

    synchronized int loading() {
        return loading;
    }
}
