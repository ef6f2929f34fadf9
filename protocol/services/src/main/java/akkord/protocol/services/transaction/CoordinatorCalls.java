package akkord.protocol.services.transaction;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends requests to transaction coordinators, and retries while the previous transaction is still ending. */
final class CoordinatorCalls {

    private final TransactionAccess coordinators;
    private final TransactionsSettings settings;

    CoordinatorCalls(TransactionAccess coordinators, TransactionsSettings settings) {
        this.coordinators = coordinators;
        this.settings = settings;
    }

    /** @param why extracts a reply's refusal, with which the call fails */
    <R> CompletionStage<R> ask(
            String transactionalId,
            Function<R, @Nullable Refusal> why,
            Function<ActorRef<R>, TransactionCommand> command) {
        return withRetries(() -> coordinators.ask(transactionalId, command), why);
    }

    /** Retries any idempotent request on CONCURRENT_TRANSACTIONS, up to a deadline. */
    <R> CompletionStage<R> withRetries(Supplier<CompletionStage<R>> question, Function<R, @Nullable Refusal> why) {
        return withRetries(
                question, why, SteadyTime.millis() + settings.busyMax().toMillis());
    }

    private <R> CompletionStage<R> withRetries(
            Supplier<CompletionStage<R>> question, Function<R, @Nullable Refusal> why, long deadlineMillis) {
        return question.get().thenCompose(answer -> {
            Refusal refusal = why.apply(answer);
            if (refusal == null) return CompletableFuture.completedFuture(answer);
            if (refusal.code() != ErrorCode.CONCURRENT_TRANSACTIONS || SteadyTime.millis() >= deadlineMillis)
                return CompletableFuture.failedFuture(new RefusedException(refusal));
            return later(() -> withRetries(question, why, deadlineMillis));
        });
    }

    /** Completes when the last transaction's outcome has reached all participants, or on a timeout or failure. */
    CompletionStage<Void> readable(String transactionalId) {
        long deadlineMillis = SteadyTime.millis() + settings.readableWithin().toMillis();
        return readable(transactionalId, deadlineMillis).exceptionally(unknown -> null);
    }

    private CompletionStage<Void> readable(String transactionalId, long deadlineMillis) {
        return coordinators
                .<TransactionReply.Described>ask(transactionalId, TransactionCommand.Describe::new)
                .thenCompose(described -> {
                    TransactionPhase phase = described.phase();
                    boolean hasEnded =
                            phase != TransactionPhase.PREPARE_COMMIT && phase != TransactionPhase.PREPARE_ABORT;
                    return hasEnded || SteadyTime.millis() >= deadlineMillis
                            ? CompletableFuture.completedFuture(null)
                            : later(() -> readable(transactionalId, deadlineMillis));
                });
    }

    private <R> CompletionStage<R> later(Supplier<CompletionStage<R>> again) {
        Executor pause = CompletableFuture.delayedExecutor(settings.retryAfter().toMillis(), TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(again, pause).thenCompose(answer -> answer);
    }
}
