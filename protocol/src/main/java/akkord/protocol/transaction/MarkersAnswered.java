package akkord.protocol.transaction;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The partitions and groups of one request that have confirmed a transaction's marker.
 *
 * @param transaction its {@link TransactionNumber}
 * @param why why the others have not; null if all have
 */
public record MarkersAnswered(
        int transaction,
        List<TopicIdPartition> partitions,
        List<String> groups,
        @Nullable Refusal why) implements TransactionMessage {}
