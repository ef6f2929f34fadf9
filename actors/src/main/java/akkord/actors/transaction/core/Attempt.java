package akkord.actors.transaction.core;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The result of one attempt to execute a request.
 *
 * @param reply null if the request is blocked and must be retried when the state changes
 * @param obstacle the error to send if the request stays blocked for too long; null if it is not blocked
 */
record Attempt<R>(@Nullable R reply, @Nullable Refusal obstacle) {

    static <R> Attempt<R> done(R reply) {
        return new Attempt<>(reply, null);
    }

    static <R> Attempt<R> later(ErrorCode code, String why) {
        return new Attempt<>(null, new Refusal(code, why));
    }
}
