package akkord.protocol.codec;

import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;

/**
 * Bounds the heap that all threads of the process use for large decompressed batches: an eighth of it, or one larger batch alone.
 * A permit covers one batch at a time, and its holder must not wait for anything else. Used by one thread, which may block.
 */
public final class DecodingPermit implements AutoCloseable {

    /** A batch up to this size is decompressed without waiting. */
    static final int SMALL_BYTES_MAX = 2 << 20;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final int SHARED_BYTES = (int) Math.min(Integer.MAX_VALUE, HEAP_BYTES / 8);
    private static final Semaphore SHARED = new Semaphore(SHARED_BYTES, true);

    /** For tools, and for callers that have a bound of their own. Needs no {@link #close}. */
    public static final DecodingPermit UNLIMITED = new DecodingPermit(false, bytes -> {});

    private final boolean isLimited;
    private final IntConsumer beforeLargeBatch;
    private int heldBytes;

    private DecodingPermit(boolean isLimited, IntConsumer beforeLargeBatch) {
        this.isLimited = isLimited;
        this.beforeLargeBatch = beforeLargeBatch;
    }

    public static DecodingPermit open() {
        return open(bytes -> {});
    }

    /**
     * For a caller that keeps a batch after it has closed the permit, and must therefore count the batch itself.
     *
     * @param beforeLargeBatch gets the size of a large batch before it is allocated; an exception reaches the reader's caller
     */
    public static DecodingPermit open(IntConsumer beforeLargeBatch) {
        return new DecodingPermit(true, beforeLargeBatch);
    }

    /** The largest batch that this heap can hold beside the memory budget. */
    public int batchBytesMax(int configured) {
        return isLimited ? (int) Math.min(configured, HEAP_BYTES / 4) : configured;
    }

    /** A header takes two bytes in a batch and about 200 as objects, so one record's headers get a twentieth of the heap. */
    long headersMax() {
        return isLimited ? HEAP_BYTES / 4096 : Long.MAX_VALUE;
    }

    /** Releases the previous batch, then blocks until there is room for this one. */
    void acquire(int bytes) {
        if (!isLimited) return;
        close();
        beforeLargeBatch.accept(bytes);
        int clamped = Math.min(bytes, SHARED_BYTES);
        SHARED.acquireUninterruptibly(clamped);
        heldBytes = clamped;
    }

    /** Releases the batch. The permit can be used again. */
    @Override
    public void close() {
        if (heldBytes == 0) return;
        SHARED.release(heldBytes);
        heldBytes = 0;
    }
}
