package akkord.actors.transaction.core;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicIdPartition;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persisted events of a transactional id. They hold results, so replay does not depend on the rules that computed
 * them.
 */
public sealed interface TransactionEvent extends TransactionPersisted {

    /**
     * A producer was given an id and epoch, which fences the previous ones.
     *
     * @param former its previous identity, with which it may retry until it uses the new one; null for a new producer
     * @param request the number of the request that started this producer; null if it had none
     */
    record ProducerGiven(
            ProducerIdentity producer,
            @Nullable ProducerIdentity former,
            int timeoutMillis,
            long atMillis,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            RequestNumber request)
            implements TransactionEvent {}

    /**
     * These partitions and groups are in the transaction, or are expected to join it.
     *
     * @param transaction its {@link akkord.protocol.transaction.TransactionNumber}; the first such event begins the
     *     transaction
     */
    record Joined(int transaction, List<TopicIdPartition> partitions, List<String> groups, long atMillis)
            implements TransactionEvent {}

    /**
     * The transaction's outcome was decided.
     *
     * @param markerEpoch the epoch of the markers; lower epochs of the producer are refused afterwards
     * @param next the producer's id and epoch from now on
     */
    record Decided(boolean commits, short markerEpoch, ProducerIdentity next, long atMillis)
            implements TransactionEvent {}

    /** All participants have acknowledged the end marker. */
    record Completed(long atMillis) implements TransactionEvent {}

    /** Changes nothing. Writing it proves that the coordinator had no successor. */
    record Confirmed(long atMillis) implements TransactionEvent {}

    /** The id was unused for too long, and its state is deleted. */
    record Expired(long atMillis) implements TransactionEvent {}
}
