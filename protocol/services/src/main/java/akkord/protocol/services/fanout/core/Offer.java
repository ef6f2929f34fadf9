package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One record on its way to the inboxes. It is copied at the first delivery. */
final class Offer {

    final TopicIdPartition partition;
    final String topic;
    private final String name;
    private final LogRecord record;
    private @Nullable SharedRecord shared;

    /** Whether the node has read the predecessors. Set at the first delivery. */
    boolean isInOrder;

    Offer(String topic, TopicIdPartition partition, String name, LogRecord record) {
        this.topic = topic;
        this.partition = partition;
        this.name = name;
        this.record = record;
    }

    @SuppressWarnings("ReferenceEquality") // an offer has one copy of its record
    boolean isIn(Match match) {
        return match.record() == shared;
    }

    /** @param hasLanes whether the record also follows the earlier ones of its partition's other lane */
    SharedRecord share(Ordering ordering, EndLookups lookups, boolean hasLanes) {
        if (shared != null) return shared;
        List<Ordering.Predecessor> predecessors = ordering.predecessors(record);
        if (hasLanes) {
            predecessors = new ArrayList<>(predecessors);
            // A transactional record waits until the plain lane has passed it, so a position's second lane is never
            // ahead.
            long last = PartitionLanes.isTransactional(partition) ? record.offset() : record.offset() - 1;
            predecessors.add(new Ordering.Predecessor(PartitionLanes.other(partition), last));
        }
        EndLookups.Lookup lookup = ordering.isDirect(record) ? lookups.covering(partition, record.offset()) : null;
        shared = new SharedRecord(topic, partition, name, record.detached(), predecessors, lookup);
        return shared;
    }
}
