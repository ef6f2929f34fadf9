package akkord.protocol.transaction;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicIdPartition;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is asked of the coordinator of a transactional id. */
public sealed interface TransactionRequest {

    /**
     * Gives the producer an id and an epoch; whoever had them before is fenced, and its transaction aborted.
     *
     * @param timeoutMillis after which a transaction is aborted
     * @param producerId that the producer has, and would like to go on with in a new epoch; {@link #UNKNOWN}: none
     * @param number null: the request is not ordered by a number
     */
    record InitProducer(
            int timeoutMillis,
            long producerId,
            short epoch,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            RequestNumber number)
            implements TransactionRequest {
        public static final long UNKNOWN = -1;

        public InitProducer(int timeoutMillis, long producerId, short epoch) {
            this(timeoutMillis, producerId, epoch, null);
        }
    }

    /**
     * These are written to from now on. Begins the transaction if none is open.
     *
     * @param onlyCheck whether they must be part of it already: nothing is changed
     */
    record AddPartitions(long producerId, short epoch, List<TopicIdPartition> partitions, boolean onlyCheck)
            implements TransactionRequest {}

    /** As {@link AddPartitions}, of a consumer group whose offsets are committed with the transaction. */
    record AddGroup(long producerId, short epoch, String group, boolean onlyCheck) implements TransactionRequest {}

    /** @param bumpsEpoch whether the producer goes on in another epoch, which it is told (KIP-890) */
    record End(long producerId, short epoch, boolean commits, boolean bumpsEpoch) implements TransactionRequest {}
}
