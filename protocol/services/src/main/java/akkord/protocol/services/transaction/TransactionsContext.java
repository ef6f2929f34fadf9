package akkord.protocol.services.transaction;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.group.OffsetEpochs;
import akkord.protocol.transaction.TransactionAccess;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The dependencies of the transaction calls.
 *
 * @param offsets converts a position for the group coordinator; refuses unknown partitions
 */
public record TransactionsContext(
        TransactionAccess coordinators,
        GroupAccess groups,
        MetadataCache metadata,
        Function<Position, OffsetToCommit> offsets,
        OffsetEpochs epochs,
        TransactionsSettings settings) {

    /** In order; topics that were deleted have no name. */
    List<TopicPartition> named(List<TopicIdPartition> partitions) {
        Map<TopicId, String> names = metadata.image().topicNames();
        return partitions.stream()
                .flatMap(partition -> Stream.ofNullable(names.get(partition.topic()))
                        .map(name -> new TopicPartition(name, partition.partition())))
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition))
                .toList();
    }
}
