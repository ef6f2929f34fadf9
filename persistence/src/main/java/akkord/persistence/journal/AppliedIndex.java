package akkord.persistence.journal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The index up to which this node has applied the Raft log, and the futures that wait for a higher one. */
final class AppliedIndex {

    private final TreeMap<Long, List<CompletableFuture<Void>>> waiting = new TreeMap<>();
    private final Executor executor;
    private long index = -1;
    private @Nullable String closed;

    /** @param executor completes the waiting futures */
    AppliedIndex(Executor executor) {
        this.executor = executor;
    }

    CompletableFuture<Void> await(long wanted, Duration timeout) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        synchronized (this) {
            if (wanted <= index) return CompletableFuture.completedFuture(null);
            if (closed != null) return CompletableFuture.failedFuture(new JournalUnavailableException(closed, null));
            waiting.computeIfAbsent(wanted, at -> new ArrayList<>()).add(reached);
        }
        return reached.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).whenComplete((ok, failure) -> {
            if (failure != null) forget(wanted, reached);
        });
    }

    private synchronized void forget(long wanted, CompletableFuture<Void> reached) {
        waiting.computeIfPresent(wanted, (at, all) -> {
            all.remove(reached);
            return all.isEmpty() ? null : all;
        });
    }

    /** Fails all current and future waits for an index that has not been reached. */
    void close(String why) {
        List<CompletableFuture<Void>> abandoned = new ArrayList<>();
        synchronized (this) {
            closed = why;
            waiting.values().forEach(abandoned::addAll);
            waiting.clear();
        }
        abandoned.forEach(one -> one.completeExceptionally(new JournalUnavailableException(why, null)));
    }

    void advanced(long to) {
        List<CompletableFuture<Void>> ready = new ArrayList<>();
        synchronized (this) {
            index = Math.max(index, to);
            Map<Long, List<CompletableFuture<Void>>> reached = waiting.headMap(index, true);
            reached.values().forEach(ready::addAll);
            reached.clear();
        }
        // Not on the thread that applies entries: the callbacks read and deserialize.
        ready.forEach(one -> one.completeAsync(() -> null, executor));
    }
}
