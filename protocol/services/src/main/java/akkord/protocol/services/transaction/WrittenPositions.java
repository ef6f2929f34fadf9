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
 * Tracks the transaction positions within one call: on a stream, each request follows the previous one, whose response
 * the client has not seen yet. After a refused request, later ones are refused too, since they would take the place of
 * its retry; if that error was retriable, they get the same error. Thread-safe.
 */
public final class WrittenPositions {

    /** The statuses after which a client resends its request unchanged. */
    private static final Set<Integer> RETRIABLE =
            Set.of(Status.Code.UNAVAILABLE.value(), Status.Code.DEADLINE_EXCEEDED.value());

    /** @param refusal the transaction's first refusal, or null */
    private record LastWrite(
            TransactionPosition position, @Nullable Failure refusal) {}

    /** By producer id; a producer's next transaction replaces its previous one. */
    private final Map<Long, LastWrite> last = new HashMap<>();

    /** The position at which a request that carries {@code transaction} starts to write. */
    public synchronized TransactionPosition next(Transaction transaction) {
        TransactionPosition given = TransactionPosition.of(transaction);
        LastWrite before = last.get(given.producerId());
        if (before == null || before.position.epoch() != given.epoch()) return given;
        if (before.refusal != null) throw behind(before.refusal, given.transactionalId());
        return before.position;
    }

    private static RefusedException behind(Failure refusal, String transactionalId) {
        boolean isRetriable = RETRIABLE.contains(refusal.getCode());
        return new RefusedException(
                isRetriable ? ErrorCode.valueOf(refusal.getReason()) : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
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
        } catch (RefusedException malformed) {
            return;
        }
        LastWrite before = last.get(given.producerId());
        if (before != null && before.position.epoch() > given.epoch()) return;
        Failure first = refusal(given);
        last.put(given.producerId(), new LastWrite(given, first == null ? why : first));
    }

    /** An earlier refusal in the same transaction, or null. */
    private @Nullable Failure refusal(TransactionPosition position) {
        LastWrite before = last.get(position.producerId());
        return before != null && before.position.epoch() == position.epoch() ? before.refusal : null;
    }
}
