package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.queue.CopyId;
import akkord.protocol.services.exchange.core.Destination;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the copies of dead letters and forwarded records. Their sources repeat a message until all its destinations have it, so this
 * class remembers which of them have it already. It also keeps a destination that does not answer from holding up the others. Any thread.
 */
final class ForwardedCopies {

    /** For the sources that were deleted while a message of theirs waited. */
    private static final Duration FORGET_AFTER = Duration.ofHours(1);

    private final Duration patience;

    /** By source: the numbers of the unfinished messages that each destination has. Guarded by this. */
    private final Map<String, Map<Destination, OffsetSet>> written = CacheBuilder.newBuilder()
            .expireAfterAccess(FORGET_AFTER)
            .<String, Map<Destination, OffsetSet>>build()
            .asMap();

    /** Has a destination once for each of its writes that is overdue. */
    private final Multiset<Destination> overdue = ConcurrentHashMultiset.create();

    /** @param patience after this time a write fails, although it goes on, and so do the next ones to its destination until it ends */
    ForwardedCopies(Duration patience) {
        this.patience = patience;
    }

    CompletionStage<Void> write(@Nullable CopyId id, Destination to, Supplier<CompletionStage<Void>> write) {
        if (id == null) return write.get();
        // in this order, because a write is noted before it ceases to be overdue
        boolean isAway = overdue.contains(to);
        if (isWritten(id, to)) return completedFuture(null);
        if (isAway) return failedFuture(away(to));
        CompletableFuture<Void> noted = write.get().thenRun(() -> note(id, to)).toCompletableFuture();
        return noted.copy()
                .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    if (noted.isDone()) return noted;
                    overdue.add(to);
                    noted.whenComplete((done, failed) -> overdue.remove(to));
                    return failedFuture(away(to));
                });
    }

    /** All destinations have the message. */
    synchronized void finished(@Nullable CopyId id) {
        Map<Destination, OffsetSet> ofSource = id == null ? null : written.get(id.source());
        if (id == null || ofSource == null) return;
        ofSource.values().removeIf(numbers -> numbers.remove(id.number()) && numbers.isEmpty());
        if (ofSource.isEmpty()) written.remove(id.source());
    }

    private synchronized boolean isWritten(CopyId id, Destination to) {
        OffsetSet numbers = written.getOrDefault(id.source(), Map.of()).get(to);
        return numbers != null && numbers.contains(id.number());
    }

    private synchronized void note(CopyId id, Destination to) {
        written.computeIfAbsent(id.source(), first -> new HashMap<>(2))
                .computeIfAbsent(to, first -> new OffsetSet())
                .add(id.number());
    }

    private static RefusedException away(Destination to) {
        return new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, to.endpoint() + " does not answer");
    }
}
