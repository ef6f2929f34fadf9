package akkord.protocol.services.transaction;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.Transaction;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the transactions stand that requests of one call write in: on a stream each request follows the one before, whose
 * answer its client has not seen yet. Behind a request that was refused, nothing more is taken: it would have the place of
 * what is to be sent again. What is behind one that is worth sending again is refused in the same way. Any thread.
 */
public final class WrittenPositions {

    /** Whose requests a client makes again as they were. */
    private static final Set<Integer> PASSING =
            Set.of(Status.Code.UNAVAILABLE.value(), Status.Code.DEADLINE_EXCEEDED.value());

    /** @param refusal of the first request that was refused since; null: of none */
    private record LastWrite(
            TransactionPosition position, @Nullable Failure refusal) {}

    /** By producer: one that goes on to its next transaction needs its last no more. */
    private final Map<Long, LastWrite> last = new HashMap<>();

    /** Where a request begins to write, of which a client has given {@code transaction}. */
    public synchronized TransactionPosition next(Transaction transaction) {
        TransactionPosition given = TransactionPosition.of(transaction);
        LastWrite before = last.get(given.producerId());
        if (before == null || before.position.epoch() != given.epoch()) return given;
        if (before.refusal != null) throw behind(before.refusal, given.transactionalId());
        return before.position;
    }

    private static RefusedException behind(Failure refusal, String transactionalId) {
        boolean isPassing = PASSING.contains(refusal.getCode());
        return new RefusedException(
                isPassing ? ErrorCode.valueOf(refusal.getReason()) : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "a request before this one was refused in the transaction \"" + transactionalId
                        + "\": send again from that one on, on a new stream");
    }

    public synchronized void written(TransactionPosition behind) {
        last.put(behind.producerId(), new LastWrite(behind, refusal(behind)));
    }

    public synchronized void refused(Transaction transaction, Failure why) {
        TransactionPosition given;
        try {
            given = TransactionPosition.of(transaction);
        } catch (RefusedException nobodys) {
            return;
        }
        LastWrite before = last.get(given.producerId());
        if (before != null && before.position.epoch() > given.epoch()) return;
        Failure first = refusal(given);
        last.put(given.producerId(), new LastWrite(given, first == null ? why : first));
    }

    /** Of the same transaction, before this. */
    private @Nullable Failure refusal(TransactionPosition position) {
        LastWrite before = last.get(position.producerId());
        return before != null && before.position.epoch() == position.epoch() ? before.refusal : null;
    }
}
