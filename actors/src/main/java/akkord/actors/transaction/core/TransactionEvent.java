package akkord.actors.transaction.core;

import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicIdPartition;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What happened to a transactional id, as the journal keeps it. Holds results, never the rules that led to them. */
public sealed interface TransactionEvent extends TransactionPersisted {

    /**
     * Somebody may begin transactions; whoever could before is fenced.
     *
     * @param former who it was until then: it may ask again, as long as it has not used what it was given. Null: another one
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
     * These are part of the transaction, or may become so, and will be told how it ends.
     *
     * @param transaction its {@link akkord.protocol.transaction.TransactionNumber}; it begins with the first of them
     */
    record Joined(int transaction, List<TopicIdPartition> partitions, List<String> groups, long atMillis)
            implements TransactionEvent {}

    /**
     * How the transaction ends.
     *
     * @param markerEpoch below which nothing of the producer's is taken any more
     * @param next who the producer is from then on
     */
    record Decided(boolean commits, short markerEpoch, ProducerIdentity next, long atMillis)
            implements TransactionEvent {}

    /** Everybody who was part of it knows. */
    record Completed(long atMillis) implements TransactionEvent {}

    /** Says nothing but that whoever has written it was the coordinator still. */
    record Confirmed(long atMillis) implements TransactionEvent {}

    /** Not used for so long that nothing is known of it any more. */
    record Expired(long atMillis) implements TransactionEvent {}
}
