package akkord.actors.partition.core;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;

/** Maps the errors of transactional appends to the codes that producers expect. Doors adapt them for older clients. */
public final class TransactionRefusals {

    private TransactionRefusals() {}

    /**
     * @param why the error from the coordinator or the log
     * @param joins whether the producer adds partitions implicitly by writing to them; such a client handles abortable
     *     errors
     */
    public static Refusal of(Refusal why, boolean joins) {
        ErrorCode code = code(why.code(), joins);
        return code == why.code() ? why : new Refusal(code, why.message());
    }

    private static ErrorCode code(ErrorCode code, boolean joins) {
        return switch (code) {
            case INVALID_TXN_STATE -> joins ? ErrorCode.TRANSACTION_ABORTABLE : code;
            case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
            // Every client retries this error, and none looks for another leader.
            case CONCURRENT_TRANSACTIONS, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, REQUEST_TIMED_OUT ->
                ErrorCode.NOT_ENOUGH_REPLICAS;
            default -> code;
        };
    }
}
