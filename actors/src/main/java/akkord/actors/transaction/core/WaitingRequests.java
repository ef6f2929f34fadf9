package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.Answer;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Requests that are blocked, for example by a transaction that is still ending. They wait here because a refused client
 * retries only after a backoff, and they are refused before their sender's timeout.
 */
final class WaitingRequests {

    private static final long NEVER = Long.MAX_VALUE;

    private final TransactionOutbox out;
    private final TransactionLimits limits;
    private final List<Waiting<?>> waiting = new ArrayList<>(1);

    WaitingRequests(TransactionOutbox out, TransactionLimits limits) {
        this.out = out;
        this.limits = limits;
    }

    /**
     * @param attempt tries the request at the given time
     * @param refused creates the reply for a request that stays blocked
     */
    <R> void take(LongFunction<Attempt<R>> attempt, Function<Refusal, R> refused, Consumer<R> to, long now) {
        Waiting<R> request = new Waiting<>(attempt, refused, to, now + limits.waitMillis());
        if (request.isDone(now, out)) return;
        if (waiting.size() < limits.waitingMax()) waiting.add(request);
        else request.refuse(out);
    }

    /** Retries the requests in arrival order after a change of state. */
    void tryAgain(long now) {
        waiting.removeIf(request -> request.isDone(now, out));
    }

    void timePassed(long now) {
        for (Iterator<Waiting<?>> each = waiting.iterator(); each.hasNext(); ) {
            Waiting<?> request = each.next();
            if (request.untilMillis > now) continue;
            request.refuse(out);
            each.remove();
        }
    }

    long nextDeadlineMillis() {
        return waiting.stream().mapToLong(request -> request.untilMillis).min().orElse(NEVER);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    private static final class Waiting<R> {

        private final LongFunction<Attempt<R>> attempt;
        private final Function<Refusal, R> refused;
        private final Consumer<R> to;
        private final long untilMillis;
        private @Nullable Refusal obstacle;

        Waiting(LongFunction<Attempt<R>> attempt, Function<Refusal, R> refused, Consumer<R> to, long untilMillis) {
            this.attempt = attempt;
            this.refused = refused;
            this.to = to;
            this.untilMillis = untilMillis;
        }

        boolean isDone(long now, TransactionOutbox out) {
            Attempt<R> outcome = attempt.apply(now);
            obstacle = outcome.obstacle();
            if (outcome.reply() != null) out.answer(to, outcome.reply(), now);
            return outcome.reply() != null;
        }

        void refuse(TransactionOutbox out) {
            Refusal why = obstacle != null
                    ? obstacle
                    : new Refusal(ErrorCode.CONCURRENT_TRANSACTIONS, "another request is being dealt with: ask again");
            out.add(new Answer<>(to, refused.apply(why)));
        }
    }
}
