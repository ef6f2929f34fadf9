package akkord.persistence.log;

import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.protocol.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An immutable view of a log. The owner replaces it as a whole; any thread reads it.
 *
 * @param segments ordered by base offset and never empty; the last is the active segment. Must not be modified
 * @param activeBytes the readable size of the active segment
 * @param logStartOffset the first offset kept
 * @param logEndOffset the next offset to assign
 * @param recent the positions of the latest writes to the active segment
 */
record LogState(Segment[] segments, int activeBytes, long logStartOffset, long logEndOffset, RecentWrites recent) {

    LogState(Segment[] segments, int activeBytes, long logStartOffset, long logEndOffset) {
        this(segments, activeBytes, logStartOffset, logEndOffset, RecentWrites.NONE);
    }

    Segment active() {
        return segments[segments.length - 1];
    }

    /** The recovery point once all of this is on the disk. */
    RecoveryPoint end() {
        return new RecoveryPoint(logStartOffset, logEndOffset, active().baseOffset(), activeBytes);
    }

    /** The index of the segment that holds {@code offset}. */
    int indexOf(long offset) {
        int low = 0;
        int high = segments.length - 1;
        int found = 0;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (segments[middle].baseOffset() <= offset) {
                found = middle;
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    /** How many of the buffers, from {@code from} on, the last segment still takes; at least one. */
    int fitting(ByteBuffer[] batches, int from, int segmentBytes) {
        long bytes = activeBytes + (long) batches[from].remaining();
        int to = from + 1;
        while (to < batches.length && bytes + batches[to].remaining() <= segmentBytes) {
            bytes += batches[to].remaining();
            to++;
        }
        return to;
    }

    /** Bytes of segment {@code index} that may be read. */
    int readableBytes(int index) {
        return index == segments.length - 1 ? activeBytes : segments[index].size();
    }

    /** The offset behind segment {@code index}. */
    long endOffset(int index) {
        return index == segments.length - 1 ? logEndOffset : segments[index + 1].baseOffset();
    }

    /** The state with the log start at {@code start}, without the segments that are entirely below it. */
    LogState from(long start) {
        Segment[] kept = Arrays.copyOfRange(segments, indexOf(start), segments.length);
        return new LogState(kept, activeBytes, start, logEndOffset, recent);
    }

    /** The state after appending these batches. The first may begin above the log end, where compaction left a gap. */
    LogState written(ByteBuffer[] batches) {
        int bytes = activeBytes;
        for (ByteBuffer batch : batches) bytes += batch.remaining();
        long first = RecordBatch.baseOffset(batches[0], batches[0].position());
        long end = RecordBatch.endOffset(batches[batches.length - 1]);
        return new LogState(segments, bytes, logStartOffset, end, recent.with(first, activeBytes));
    }

    /** With {@code fresh} in the place of {@code count} closed segments from {@code index} on. */
    LogState compacted(int index, int count, Segment fresh) {
        Segment[] fewer = new Segment[segments.length - count + 1];
        System.arraycopy(segments, 0, fewer, 0, index);
        fewer[index] = fresh;
        System.arraycopy(segments, index + count, fewer, index + 1, segments.length - index - count);
        return new LogState(fewer, activeBytes, logStartOffset, logEndOffset, recent);
    }

    LogState rolled(Segment fresh) {
        Segment[] more = Arrays.copyOf(segments, segments.length + 1);
        more[segments.length] = fresh;
        return new LogState(more, 0, logStartOffset, logEndOffset);
    }
}
