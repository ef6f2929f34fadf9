package akkord.protocol.services.transaction;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.Stages;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.function.Predicate;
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
        Predicate<R> isBusy = answer -> {
            Refusal refusal = why.apply(answer);
            return refusal != null && refusal.code() == ErrorCode.CONCURRENT_TRANSACTIONS;
        };
        return repeatWhile(isBusy, question, settings.busyMax()).thenApply(answer -> {
            Refusal refusal = why.apply(answer);
            if (refusal != null) throw new RefusedException(refusal);
            return answer;
        });
    }

    /** Completes when the last transaction's outcome has reached all participants, or on a timeout or failure. */
    CompletionStage<Void> readable(String transactionalId) {
        Supplier<CompletionStage<TransactionReply.Described>> describe =
                () -> coordinators.ask(transactionalId, TransactionCommand.Describe::new);
        return repeatWhile(
                        now -> now.phase() == TransactionPhase.PREPARE_COMMIT
                                || now.phase() == TransactionPhase.PREPARE_ABORT,
                        describe,
                        settings.readableWithin())
                .handle((ended, unknown) -> null);
    }

    private <R> CompletionStage<R> repeatWhile(Predicate<R> waits, Supplier<CompletionStage<R>> ask, Duration atMost) {
        return Stages.retry(
                ask,
                (answer, failure) -> failure == null && waits.test(answer),
                settings.retryAfter(),
                atMost,
                ForkJoinPool.commonPool());
    }
}
