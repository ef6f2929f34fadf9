package akkord.protocol.door.kafka.handler;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Maps transaction errors to the versions of one request kind. Older clients treat error codes they do not know as
 * fatal.
 *
 * @param fencedFrom the first version with PRODUCER_FENCED; older ones get INVALID_PRODUCER_EPOCH
 * @param abortableFrom the first version with TRANSACTION_ABORTABLE; older ones get INVALID_TXN_STATE
 */
public record TransactionErrors(int fencedFrom, int abortableFrom) {

    public Refusal known(Refusal why, int version) {
        ErrorCode code = why.code();
        if (code == ErrorCode.PRODUCER_FENCED && version < fencedFrom) code = ErrorCode.INVALID_PRODUCER_EPOCH;
        if (code == ErrorCode.TRANSACTION_ABORTABLE && version < abortableFrom) code = ErrorCode.INVALID_TXN_STATE;
        return code == why.code() ? why : new Refusal(code, why.message());
    }

    /** @param why null for success */
    public Errors of(@Nullable Refusal why, int version) {
        return why == null
                ? Errors.NONE
                : Errors.forCode(known(why, version).code().number());
    }

    /** The error for a request to a coordinator that failed or timed out. */
    public Errors of(Throwable failure, int version) {
        Errors why = of(Failures.refusal(failure), version);
        // Some clients treat REQUEST_TIMED_OUT as fatal, although a retry would do.
        return why == Errors.REQUEST_TIMED_OUT ? Errors.COORDINATOR_LOAD_IN_PROGRESS : why;
    }
}
