package akkord.persistence.tier;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Shares half of the cache among the readers of remote records. Without that, the read-ahead of many readers would evict chunks
 * before they are read, and each would be downloaded many times. A reader is recognised by the chunk that it is at. Thread-safe.
 */
final class ReadAhead {

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Position(TierKey key, long chunkEndOffset) {}

    private final long bytesMax;
    private final long chunkBytes;
    private final long sharedChunks;

    /** When each position was last read, oldest first. */
    private final Map<Position, Long> readNanos = new LinkedHashMap<>(16, 0.75f, true);

    ReadAhead(TierSettings settings) {
        this.bytesMax = settings.readAheadBytes();
        this.chunkBytes = settings.chunkBytes();
        this.sharedChunks = settings.cacheBytes() / chunkBytes / 2;
    }

    /** Notes a read of the chunk, and returns how many bytes to download after it. */
    synchronized long bytesAfter(TierKey key, SegmentIndex.Chunk chunk) {
        long now = System.nanoTime();
        readNanos.remove(new Position(key, chunk.baseOffset()));
        readNanos.put(new Position(key, chunk.endOffset()), now);
        for (Iterator<Long> oldest = readNanos.values().iterator();
                now - oldest.next() > IDLE_NANOS || readNanos.size() > sharedChunks; ) oldest.remove();
        return Math.min(bytesMax, (sharedChunks / readNanos.size() - 1) * chunkBytes);
    }
}
