package akkord.protocol.services.fanout.core;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.grpc.v1.FetchedRecord;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/** One record on its way to the inboxes. It is copied at the first delivery. */
final class Offer {

    final TopicIdPartition partition;
    private final String topic;
    private final String name;
    private final FetchedRecord record;
    private @Nullable SharedRecord shared;

    Offer(String topic, TopicIdPartition partition, String name, FetchedRecord record) {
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
            shared = new SharedRecord(topic, partition, name, copy(record), ordering.predecessors(record));
        return shared;
    }

    /** A fetched record's key and value are views that would keep the whole buffer of the fetch alive. */
    private static FetchedRecord copy(FetchedRecord record) {
        try {
            return FetchedRecord.parseFrom(record.toByteArray());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("protobuf reads what it writes", impossible);
        }
    }
}
