package akkord.protocol.search;

import akkord.protocol.codec.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** The results of one step of a search, for one response. Used by one thread at a time. */
public final class SearchStep {

    private static final int SMALL_HIT_BYTES_MAX = 2 << 20;

    private final LongConsumer beforeLargeHit;
    private final int bytesMax;
    private final long hitsMax;
    private final List<LogRecord> hits = new ArrayList<>();
    private long bytes;
    private long bytesRead;
    private long bytesSkipped;
    private int unreadableBatches;
    private long unreadableOffset;
    private boolean hasLeftSome;

    /**
     * @param bytesMax limits the total size of the hits; a single larger record is still accepted
     * @param beforeLargeHit gets the size of a large hit before it is kept, and may throw to abandon the search
     */
    public SearchStep(int bytesMax, long hitsMax, LongConsumer beforeLargeHit) {
        this.beforeLargeHit = beforeLargeHit;
        this.bytesMax = bytesMax;
        this.hitsMax = hitsMax;
    }

    /** In the order of the search. */
    public List<LogRecord> hits() {
        return hits;
    }

    /** The bytes of log that were read. */
    public long bytesRead() {
        return bytesRead;
    }

    /** The bytes of log that were skipped because they cannot contain a match. */
    public long bytesSkipped() {
        return bytesSkipped;
    }

    /** The number of batches that could not be searched. */
    public int unreadableBatches() {
        return unreadableBatches;
    }

    /** The offset of the first batch that could not be searched, if there was one. */
    public long unreadableOffset() {
        return unreadableOffset;
    }

    public boolean isFull() {
        return hasLeftSome || bytes >= bytesMax || hits.size() >= hitsMax;
    }

    /** The approximate size of a hit in a response. */
    private static long sizeInBytes(LogRecord hit) {
        return hit.contentBytes() + 64L * (1 + hit.headers().size());
    }

    /** Called while the decoding permit still covers the hit's batch. */
    void reserve(LogRecord hit) {
        long size = sizeInBytes(hit);
        if (size > SMALL_HIT_BYTES_MAX) beforeLargeHit.accept(size);
    }

    void add(LogRecord hit) {
        hits.add(hit);
        bytes += sizeInBytes(hit);
    }

    void read(long more) {
        bytesRead += more;
    }

    void skipped(long more) {
        bytesSkipped += more;
    }

    void unreadable(long baseOffset) {
        if (unreadableBatches++ == 0) unreadableOffset = baseOffset;
    }

    Room room() {
        return new Room(bytesMax - bytes, hitsMax - hits.size());
    }

    /** The room that is left for the hits of one batch in a backward search. */
    final class Room {

        private long bytes;
        private long hits;

        private Room(long bytes, long hits) {
            this.bytes = bytes;
            this.hits = hits;
        }

        void take(LogRecord hit) {
            bytes -= sizeInBytes(hit);
            hits--;
        }

        /** Defers the hit to the next response. */
        void leave(LogRecord hit) {
            bytes += sizeInBytes(hit);
            hits++;
            hasLeftSome = true;
        }

        boolean isExceeded() {
            return bytes < 0 || hits < 0;
        }
    }
}
