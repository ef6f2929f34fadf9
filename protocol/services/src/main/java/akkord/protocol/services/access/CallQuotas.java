package akkord.protocol.services.access;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.services.rights.MethodRow;
import com.google.protobuf.Message;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Counts one call against its client's quotas. Pauses are in nanoseconds. */
record CallQuotas(MethodRow row, Login login, GuardContext context) {
    /** Whether quotas apply to this call. Health checks are never throttled. */
    boolean apply() {
        return context.quotas().concerns(login.caller()) && row.audience() != MethodRow.Audience.ANYBODY;
    }

    /** The throttle time for the client's usage so far, in this call and others. */
    long pause() {
        if (!apply()) return 0;
        QuotaKind kind = row.quota();
        return Math.max(use(QuotaKind.REQUEST_PERCENTAGE, 0), kind == null ? 0 : use(kind, 0));
    }

    /** As {@link #pause}, but refuses the call if the pause would keep its request in memory for too long. */
    long pauseOrRefuse() {
        long pause = pause();
        if (pause <= context.quotaWaitMax().toNanos()) return pause;
        QuotaKind kind = Objects.requireNonNullElse(row.quota(), QuotaKind.REQUEST_PERCENTAGE);
        throw new RefusedException(
                ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                "this client is above its quota " + kind.key() + ": nothing was done, try again in "
                        + TimeUnit.NANOSECONDS.toMillis(pause) + " ms");
    }

    /** Records that are sent to be routed count too. That call is not paused or refused for them: the write that follows is. */
    void received(Message request) {
        boolean hasRecords = row.quota() == QuotaKind.PRODUCER_BYTE_RATE || request instanceof LocateTopicRequest;
        if (hasRecords && apply()) use(QuotaKind.PRODUCER_BYTE_RATE, request.getSerializedSize());
    }

    void sent(Message answer) {
        if (row.quota() == QuotaKind.CONSUMER_BYTE_RATE && apply())
            use(QuotaKind.CONSUMER_BYTE_RATE, answer.getSerializedSize());
    }

    /** Counts the time for which {@code work} holds this thread. */
    <T> T timed(Supplier<T> work) {
        if (!apply()) return work.get();
        long began = System.nanoTime();
        try {
            return work.get();
        } finally {
            use(QuotaKind.REQUEST_PERCENTAGE, System.nanoTime() - began);
        }
    }

    /** Runs a unary call after its pause, and counts it. Partition mutations count only if the call succeeds. */
    CompletionStage<Message> throttled(Message request, Function<Message, CompletionStage<Message>> method) {
        if (!apply()) return method.apply(request);
        long pause = pauseOrRefuse();
        received(request);
        long partitions = row.partitions().applyAsLong(request, context.quotas().partitionCounts());
        Executor when = pause == 0
                ? Runnable::run
                : CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS, context.executor());
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(due -> timed(() -> method.apply(due)), when)
                .thenApply(answer -> {
                    sent(answer);
                    if (partitions > 0) use(QuotaKind.CONTROLLER_MUTATION_RATE, partitions);
                    return answer;
                });
    }

    private long use(QuotaKind kind, long amount) {
        return context.quotas().use(login.caller(), login.clientId(), kind, amount);
    }
}
