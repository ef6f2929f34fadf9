package akkord.persistence.tier.core;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable list of remote segments in offset order. It is packed into one array, at 56 bytes a segment. */
public final class SegmentList {

    /** The numbers in {@link #packed} for each segment. */
    public static final int FIELDS = 7;

    public static final SegmentList EMPTY = new SegmentList(new long[0]);

    private static final int END_OFFSET = 1;
    private static final int SIZES = 3;

    private final long[] packed;
    private final long bytes;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public SegmentList(long[] packed) {
        this.packed = packed;
        this.bytes = bytesFrom(0);
    }

    public static SegmentList of(RemoteSegment segment) {
        return of(List.of(segment));
    }

    public static SegmentList of(List<RemoteSegment> segments) {
        LongBuffer packed = LongBuffer.allocate(segments.size() * FIELDS);
        for (RemoteSegment segment : segments)
            packed.put(segment.baseOffset())
                    .put(segment.endOffset())
                    .put(segment.id())
                    .put(pair(segment.bytes(), segment.indexBytes()))
                    .put(segment.maxTimestamp())
                    .put(segment.latestMillis())
                    .put(pair(segment.firstEpoch(), segment.lastEpoch()));
        return new SegmentList(packed.array());
    }

    private static long pair(int high, int low) {
        return (long) high << Integer.SIZE | Integer.toUnsignedLong(low);
    }

    private static int high(long pair) {
        return (int) (pair >> Integer.SIZE);
    }

    /** The stored form. Must not be modified. */
    @JsonValue
    public long[] packed() {
        return packed;
    }

    public int size() {
        return packed.length / FIELDS;
    }

    public boolean isEmpty() {
        return packed.length == 0;
    }

    public RemoteSegment get(int index) {
        int at = index * FIELDS;
        long sizes = packed[at + SIZES];
        long epochs = packed[at + 6];
        return new RemoteSegment(
                packed[at],
                packed[at + END_OFFSET],
                packed[at + 2],
                high(sizes),
                (int) sizes,
                packed[at + 4],
                packed[at + 5],
                high(epochs),
                (int) epochs);
    }

    public RemoteSegment last() {
        return get(size() - 1);
    }

    /** The size of all segments' batches. */
    public long bytes() {
        return bytes;
    }

    public long bytesFrom(int index) {
        long sum = 0;
        for (int at = index * FIELDS; at < packed.length; at += FIELDS) sum += high(packed[at + SIZES]);
        return sum;
    }

    /** The index of the first segment that ends above {@code offset}; {@link #size} if there is none. */
    public int indexOf(long offset) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (packed[middle * FIELDS + END_OFFSET] > offset) high = middle;
            else low = middle + 1;
        }
        return low;
    }

    /** The segment whose end offset is {@code offset}, or null. */
    public @Nullable RemoteSegment endingAt(long offset) {
        int index = indexOf(offset - 1);
        return index < size() && get(index).endOffset() == offset ? get(index) : null;
    }

    public boolean contains(long baseOffset, long id) {
        int index = indexOf(baseOffset);
        return index < size()
                && get(index).baseOffset() == baseOffset
                && get(index).id() == id;
    }

    public SegmentList slice(int from, int to) {
        if (from == 0 && to == size()) return this;
        return from >= to ? EMPTY : new SegmentList(Arrays.copyOfRange(packed, from * FIELDS, to * FIELDS));
    }

    public SegmentList plus(SegmentList later) {
        return later.isEmpty() ? this : join(List.of(this, later));
    }

    public static SegmentList join(List<SegmentList> parts) {
        LongBuffer all = LongBuffer.allocate(
                parts.stream().mapToInt(part -> part.packed.length).sum());
        for (SegmentList part : parts) all.put(part.packed);
        return new SegmentList(all.array());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SegmentList list && Arrays.equals(packed, list.packed);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(packed);
    }

    @Override
    public String toString() {
        return isEmpty() ? "no segments" : size() + " segments from offset " + packed[0] + " to " + last().endOffset();
    }
}
