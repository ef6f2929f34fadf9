package akkord.protocol.engine.topic;

import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The records of a topic that a statement can need. It may include more, since the statement still applies its conditions.
 *
 * @param recordsMax the statement uses only so many, from the start
 */
public record ReadRange(
        IntPredicate partitions, Span offsets, Span timesMillis, Optional<String> key, long recordsMax) {

    public static final ReadRange ALL =
            new ReadRange(partition -> true, Span.ALL, Span.ALL, Optional.empty(), Long.MAX_VALUE);

    public record Span(long from, long below) {
        public static final Span ALL = new Span(Long.MIN_VALUE, Long.MAX_VALUE);

        public Span and(Span other) {
            return new Span(Math.max(from, other.from), Math.min(below, other.below));
        }

        public boolean contains(long value) {
            return from <= value && value < below;
        }

        boolean isEmpty() {
            return from >= below;
        }

        /** Only for a span of offsets in a log. */
        long length() {
            return isEmpty() ? 0 : below - from;
        }
    }

    public ReadRange withPartitions(IntPredicate more) {
        return new ReadRange(partitions.and(more), offsets, timesMillis, key, recordsMax);
    }

    public ReadRange withOffsets(Span more) {
        return new ReadRange(partitions, offsets.and(more), timesMillis, key, recordsMax);
    }

    public ReadRange withTimes(Span more) {
        return new ReadRange(partitions, offsets, timesMillis.and(more), key, recordsMax);
    }

    public ReadRange withKey(String only) {
        return new ReadRange(partitions, offsets, timesMillis, Optional.of(only), recordsMax);
    }

    public ReadRange withRecordsMax(long most) {
        return new ReadRange(partitions, offsets, timesMillis, key, most);
    }
}
