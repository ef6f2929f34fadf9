package akkord.protocol.services.transaction;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries one call's transactional writes, which are idempotent, so that clients do not notice leader changes. Keeps
 * the call's order for each partition. Thread-safe.
 */
public final class RetriedAppends {

    /** Retriable errors: another leader or coordinator will take over soon. */
    private static final Set<ErrorCode> RETRIABLE = EnumSet.of(
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.LEADER_NOT_AVAILABLE,
            ErrorCode.FENCED_LEADER_EPOCH,
            ErrorCode.NOT_ENOUGH_REPLICAS,
            ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            ErrorCode.KAFKA_STORAGE_ERROR,
            ErrorCode.NOT_COORDINATOR,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.CONCURRENT_TRANSACTIONS);

    private final Duration pause;
    private final Map<TopicPartition, CompletableFuture<AppendResult>> last = new HashMap<>();

    /** @param pause before a write is tried again */
    public RetriedAppends(Duration pause) {
        this.pause = pause;
    }

    /** @param write tries once; may complete with any result, but does not fail @param deadlineMillis by {@link SteadyTime} */
    public synchronized CompletableFuture<AppendResult> append(
            TopicPartition to, long deadlineMillis, Supplier<CompletableFuture<AppendResult>> write) {
        CompletableFuture<AppendResult> before = last.get(to);
        CompletableFuture<AppendResult> result =
                write.get().thenCompose(answer -> settled(answer, before, deadlineMillis, write));
        last.put(to, result);
        result.whenComplete((answer, failure) -> forget(to, result));
        return result;
    }

    private synchronized void forget(TopicPartition to, CompletableFuture<AppendResult> result) {
        last.remove(to, result);
    }

    private CompletableFuture<AppendResult> settled(
            AppendResult answer,
            @Nullable CompletableFuture<AppendResult> before,
            long deadlineMillis,
            Supplier<CompletableFuture<AppendResult>> write) {
        if (!(answer instanceof NotAppended not)
                || !RETRIABLE.contains(not.why().code())) return CompletableFuture.completedFuture(answer);
        if (before != null)
            return before.thenCompose(first -> first instanceof NotAppended missing
                    ? CompletableFuture.completedFuture(behind(missing))
                    : again(deadlineMillis, write));
        if (SteadyTime.millis() + pause.toMillis() >= deadlineMillis) return CompletableFuture.completedFuture(answer);
        return Stages.later(pause, () -> again(deadlineMillis, write));
    }

    private CompletableFuture<AppendResult> again(
            long deadlineMillis, Supplier<CompletableFuture<AppendResult>> write) {
        return write.get().thenCompose(answer -> settled(answer, null, deadlineMillis, write));
    }

    private static NotAppended behind(NotAppended missing) {
        return new NotAppended(new Refusal(
                missing.why().code(),
                "a request before it in the transaction was refused: "
                        + missing.why().message()));
    }
}
