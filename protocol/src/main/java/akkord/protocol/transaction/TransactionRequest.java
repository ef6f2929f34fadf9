package akkord.protocol.transaction;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicIdPartition;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests to a transactional id's coordinator. */
public sealed interface TransactionRequest {

    /**
     * Gives the producer an id and an epoch. Fences the previous producer and aborts its transaction.
     *
     * @param timeoutMillis the time after which a transaction is aborted
     * @param producerId the producer's current id, if it wants to continue with a new epoch; otherwise {@link #UNKNOWN}
     * @param number null if the request is not ordered by a number
     * @param onlyAborting refuses unless this is still the id's latest transaction, and is not committed; null for no condition
     */
    record InitProducer(
            int timeoutMillis,
            long producerId,
            short epoch,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            RequestNumber number,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Begun onlyAborting)
            implements TransactionRequest {
        public static final long UNKNOWN = -1;

        /** Identifies a transaction. The time is needed because clients before Kafka 4.0 keep their epoch. */
        public record Begun(long producerId, short epoch, long startMillis) {}

        public InitProducer(int timeoutMillis, long producerId, short epoch, @Nullable RequestNumber number) {
            this(timeoutMillis, producerId, epoch, number, null);
        }

        public InitProducer(int timeoutMillis, long producerId, short epoch) {
            this(timeoutMillis, producerId, epoch, null);
        }
    }

    /**
     * Adds partitions to the transaction, and begins it if none is open.
     *
     * @param onlyCheck only verify that they are already part of it, and change nothing
     */
    record AddPartitions(long producerId, short epoch, List<TopicIdPartition> partitions, boolean onlyCheck)
            implements TransactionRequest {}

    /** As {@link AddPartitions}, of a consumer group whose offsets are committed with the transaction. */
    record AddGroup(long producerId, short epoch, String group, boolean onlyCheck) implements TransactionRequest {}

    /**
     * @param bumpsEpoch whether the producer continues in a new epoch, which the reply contains (KIP-890)
     * @param refusesEmpty whether a transaction without partitions and groups is an error, because the producer believes it has written
     */
    record End(
            long producerId,
            short epoch,
            boolean commits,
            boolean bumpsEpoch,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean refusesEmpty)
            implements TransactionRequest {

        public End(long producerId, short epoch, boolean commits, boolean bumpsEpoch) {
            this(producerId, epoch, commits, bumpsEpoch, false);
        }
    }
}
