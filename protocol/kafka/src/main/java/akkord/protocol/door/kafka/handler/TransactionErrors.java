package akkord.protocol.door.kafka.handler;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The errors of transactions in the words of one kind of request: clients of its older versions take an error that is younger
 * than they are for a fault, and end.
 *
 * @param fencedFrom the first version that knows PRODUCER_FENCED, before it INVALID_PRODUCER_EPOCH
 * @param abortableFrom the first version that knows TRANSACTION_ABORTABLE, before it INVALID_TXN_STATE
 */
public record TransactionErrors(int fencedFrom, int abortableFrom) {

    public Refusal known(Refusal why, int version) {
        ErrorCode code = why.code();
        if (code == ErrorCode.PRODUCER_FENCED && version < fencedFrom) code = ErrorCode.INVALID_PRODUCER_EPOCH;
        if (code == ErrorCode.TRANSACTION_ABORTABLE && version < abortableFrom) code = ErrorCode.INVALID_TXN_STATE;
        return code == why.code() ? why : new Refusal(code, why.message());
    }

    /** @param why null: nothing is wrong */
    public Errors of(@Nullable Refusal why, int version) {
        return why == null
                ? Errors.NONE
                : Errors.forCode(known(why, version).code().number());
    }

    /** Of whoever has not answered. */
    public Errors of(Throwable failure, int version) {
        Errors why = of(Failures.refusal(failure), version);
        // which is fatal to some, though they need only ask again
        return why == Errors.REQUEST_TIMED_OUT ? Errors.COORDINATOR_LOAD_IN_PROGRESS : why;
    }
}
