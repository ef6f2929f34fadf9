package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** One record on its way to the inboxes. It is copied at the first delivery. */
final class Offer {

    final TopicIdPartition partition;
    private final String topic;
    private final String name;
    private final LogRecord record;
    private @Nullable SharedRecord shared;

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

    SharedRecord share(Ordering ordering) {
        if (shared == null)
            shared = new SharedRecord(topic, partition, name, record.detached(), ordering.predecessors(record));
        return shared;
    }
}
