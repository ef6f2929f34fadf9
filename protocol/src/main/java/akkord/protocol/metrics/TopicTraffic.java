package akkord.protocol.metrics;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/** The traffic counters of one topic's replicas on this node. Thread-safe. */
public final class TopicTraffic {

    /** For a partition that belongs to no node. */
    public static final TopicTraffic UNREPORTED = new TopicTraffic();

    /** As in Kafka, a request counts once for each partition in it. */
    public enum Count {
        RECORDS_IN,
        BYTES_IN,
        BYTES_OUT,
        REPLICATION_BYTES_IN,
        REPLICATION_BYTES_OUT,
        PRODUCES,
        FAILED_PRODUCES,
        /** Counted by the node that checks the records, which need not have a replica. */
        SCHEMA_REFUSALS,
        FETCHES,
        FAILED_FETCHES
    }

    /** By ordinal. An element is null until its first use, since most topics need only a few. */
    private final AtomicReferenceArray<LongAdder> counts = new AtomicReferenceArray<>(Count.values().length);

    TopicTraffic() {}

    public void add(Count count, long more) {
        adder(count).add(more);
    }

    /** Counts a fetch of one partition that returned {@code bytes} to a client. */
    public void fetched(long bytes) {
        add(Count.FETCHES, 1);
        if (bytes > 0) add(Count.BYTES_OUT, bytes);
    }

    public long get(Count count) {
        LongAdder adder = counts.get(count.ordinal());
        return adder == null ? 0 : adder.sum();
    }

    void addAll(TopicTraffic other) {
        for (Count count : Count.values()) add(count, other.get(count));
    }

    private LongAdder adder(Count count) {
        if (counts.get(count.ordinal()) == null) counts.compareAndSet(count.ordinal(), null, new LongAdder());
        return counts.get(count.ordinal());
    }
}
