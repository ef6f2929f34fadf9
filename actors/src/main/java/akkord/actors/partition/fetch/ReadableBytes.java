package akkord.actors.partition.fetch;

import java.util.Arrays;

/**
 * Remembers the sizes of the last few writes, to count the bytes between two offsets for a waiting fetch without
 * reading the log.
 */
final class ReadableBytes {

    /** The number of writes remembered. A fetch that is further behind is completed at once. */
    private static final int WRITES = 16;

    /** Larger than any minimum that a fetch waits for. */
    static final long UNKNOWN = Long.MAX_VALUE;

    /** Both grow with the writes, since most replicas of a large node are idle. */
    private long[] endOffsets = new long[1];

    private long[] bytesBelow = new long[1];
    private int newest;
    private int oldest;

    /** Starts anew at a log's end. */
    void reset(long logEndOffset) {
        newest = 0;
        oldest = 0;
        endOffsets[0] = logEndOffset;
        bytesBelow[0] = 0;
    }

    void wrote(long endOffset, long bytes) {
        if (newest + 1 == endOffsets.length && endOffsets.length < WRITES) {
            endOffsets = Arrays.copyOf(endOffsets, 2 * endOffsets.length);
            bytesBelow = Arrays.copyOf(bytesBelow, endOffsets.length);
        }
        long below = bytesBelow[newest] + bytes;
        newest = (newest + 1) % WRITES;
        if (newest == oldest) oldest = (oldest + 1) % WRITES;
        endOffsets[newest] = endOffset;
        bytesBelow[newest] = below;
    }

    /** Bytes of whole writes from one offset up to another, at least 1; {@link #UNKNOWN} if too long ago. */
    long between(long from, long to) {
        if (from < endOffsets[oldest]) return UNKNOWN;
        return Math.max(1, below(to) - below(from));
    }

    private long below(long offset) {
        int at = newest;
        while (at != oldest && endOffsets[at] > offset) at = (at + WRITES - 1) % WRITES;
        return bytesBelow[at];
    }
}
