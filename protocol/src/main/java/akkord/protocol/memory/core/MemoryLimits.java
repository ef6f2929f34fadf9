package akkord.protocol.memory.core;

/**
 * The size of a budget, and when a client counts as stalled.
 *
 * @param stalledAfterNanos how far a client may fall behind {@code clientBytesPerSecondMin} before it may be evicted
 */
public record MemoryLimits(long heapBytes, long directBytes, long stalledAfterNanos, long clientBytesPerSecondMin) {

    /** The young generation and what an idle node keeps. */
    static final long NODE_HEAP_BYTES = 64L << 20;

    private static final long CAPACITY_BYTES_MIN = 16L << 20;

    public MemoryLimits {
        if (heapBytes <= 0 || directBytes <= 0 || clientBytesPerSecondMin <= 0)
            throw new IllegalArgumentException("the sizes and the rate in akkord.memory must be positive");
    }

    /** The budget of a JVM with this heap. The rest is for metadata, compaction, garbage and the pools' guaranteed shares. */
    public static long ofHeap(long heapBytesMax) {
        return Math.max(CAPACITY_BYTES_MIN, (heapBytesMax - NODE_HEAP_BYTES) / 8 * 5);
    }

    /** The budget of a JVM with this much direct memory. The rest is for small buffers and the allocator's fragmentation. */
    public static long ofDirect(long directBytesMax) {
        return Math.max(CAPACITY_BYTES_MIN, directBytesMax / 2);
    }

    public long capacity(Area area) {
        return area == Area.HEAP ? heapBytes : directBytes;
    }

    public long max(Pool pool) {
        return capacity(pool.area()) / 16 * pool.sixteenthsMax();
    }

    /** A pool that holds no more than this admits its next request whatever the other pools hold. */
    public long guaranteed(Pool pool) {
        return capacity(pool.area()) / 16;
    }
}
