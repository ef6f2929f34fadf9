package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A record that all its subscribers on this node share. Its public methods may be called by any thread. */
public final class SharedRecord {

    private static final long PREDECESSOR_BYTES = 64;

    private final String topic;
    private final TopicIdPartition partition;
    private final String name;
    private final LogRecord record;
    private volatile @Nullable Object decoded;
    private volatile @Nullable Object decodedBefore;
    private final long weight;

    /** The number of inboxes that hold the record. */
    int holders;

    final List<Predecessor> predecessors;

    /** Null unless the record {@link Ordering#isDirect is direct}. */
    private final EndLookups.@Nullable Lookup lookup;

    private @Nullable List<Predecessor> ends;

    SharedRecord(
            String topic,
            TopicIdPartition partition,
            String name,
            LogRecord record,
            List<Predecessor> predecessors,
            EndLookups.@Nullable Lookup lookup) {
        this.lookup = lookup;
        this.topic = topic;
        this.partition = partition;
        this.name = name;
        this.record = record;
        this.predecessors = predecessors;
        weight = record.heapBytes() + name.length() + PREDECESSOR_BYTES * predecessors.size();
    }

    public String topic() {
        return topic;
    }

    /** In a fan-out that passes open transactions, this is one of the partition's {@link PartitionLanes}. */
    public TopicIdPartition partition() {
        return partition;
    }

    /** The name that filters are matched against; usually the record's key. */
    public String name() {
        return name;
    }

    public LogRecord record() {
        return record;
    }

    public long offset() {
        return record.offset();
    }

    /** The position of a reader whose next record is this one. */
    public EpochOffset position() {
        return new EpochOffset(record.offset(), record.leaderEpoch());
    }

    /** Keeps up to two immutable forms of the record, so that it is not decoded again for each subscriber. */
    public <T> T decoded(Class<T> form, Function<SharedRecord, T> decode) {
        Object known = decoded;
        if (form.isInstance(known)) return form.cast(known);
        Object other = decodedBefore;
        if (form.isInstance(other)) return form.cast(other);

        T fresh = decode.apply(this);
        decodedBefore = known;
        decoded = fresh;
        return fresh;
    }

    boolean isDirect() {
        return lookup != null;
    }

    boolean awaitsEnds() {
        return lookup != null && lookup.result == null;
    }

    /** See {@link Ordering.Ends#of}. Empty until the lookup is complete. */
    List<Predecessor> ends() {
        if (lookup == null || lookup.result == null) return List.of();
        if (ends == null) ends = lookup.result.of(this);
        return ends;
    }

    long weight() {
        return weight;
    }
}
