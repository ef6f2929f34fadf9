package akkord.persistence.log;

import java.util.Arrays;

/**
 * The file positions of the latest writes to the active segment. Followers and consumers that keep up read from one of
 * these, so they need no index lookup and no header read. Immutable.
 */
final class RecentWrites {

    static final RecentWrites NONE = new RecentWrites(new long[0], new int[0]);

    private static final int KEPT = 32;

    private final long[] offsets;
    private final int[] positions;

    private RecentWrites(long[] offsets, int[] positions) {
        this.offsets = offsets;
        this.positions = positions;
    }

    /** Returns a copy with one more write, whose first batch has {@code baseOffset} and is at {@code position}. */
    RecentWrites with(long baseOffset, int position) {
        int kept = Math.min(offsets.length, KEPT - 1);
        long[] newOffsets = Arrays.copyOfRange(offsets, offsets.length - kept, offsets.length + 1);
        int[] newPositions = Arrays.copyOfRange(positions, positions.length - kept, positions.length + 1);
        newOffsets[kept] = baseOffset;
        newPositions[kept] = position;
        return new RecentWrites(newOffsets, newPositions);
    }

    /** The position of the batch that begins with {@code offset}; -1 if it is not known. */
    int positionOf(long offset) {
        for (int i = offsets.length - 1; i >= 0 && offsets[i] >= offset; i--)
            if (offsets[i] == offset) return positions[i];
        return -1;
    }

    /** The last place at or before {@code position} where a batch begins; -1 if none is known. */
    int beginAtOrBefore(int position) {
        for (int i = positions.length - 1; i >= 0; i--) if (positions[i] <= position) return positions[i];
        return -1;
    }

    /** The base offset of the batch at {@code position}, which must come from {@link #beginAtOrBefore}. */
    long offsetAt(int position) {
        for (int i = positions.length - 1; i >= 0; i--) if (positions[i] == position) return offsets[i];
        throw new IllegalArgumentException("no write is known to begin at " + position);
    }
}
