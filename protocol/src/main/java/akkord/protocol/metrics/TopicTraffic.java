package akkord.protocol.metrics;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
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

    private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);

    TopicTraffic() {
        for (Count count : Count.values()) counts.put(count, new LongAdder());
    }

    public void add(Count count, long more) {
        adder(count).add(more);
    }

    /** Counts a fetch of one partition that returned {@code bytes} to a client. */
    public void fetched(long bytes) {
        add(Count.FETCHES, 1);
        if (bytes > 0) add(Count.BYTES_OUT, bytes);
    }

    public long get(Count count) {
        return adder(count).sum();
    }

    void addAll(TopicTraffic other) {
        other.counts.forEach((count, adder) -> add(count, adder.sum()));
    }

    private LongAdder adder(Count count) {
        return Objects.requireNonNull(counts.get(count));
    }
}
