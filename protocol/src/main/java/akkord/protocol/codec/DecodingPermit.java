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
    public static final DecodingPermit UNLIMITED = new DecodingPermit(0, bytes -> {});

    /** How many batches the permit covers at a time; 0 for any number. */
    private final int batches;

    private final IntConsumer beforeLargeBatch;
    private int heldBytes;

    private DecodingPermit(int batches, IntConsumer beforeLargeBatch) {
        this.batches = batches;
        this.beforeLargeBatch = beforeLargeBatch;
    }

    /** For two readers whose records are compared. After a large batch it holds all the shared memory until it is closed. */
    public static DecodingPermit openForTwo() {
        return new DecodingPermit(2, bytes -> {});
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
        return new DecodingPermit(1, beforeLargeBatch);
    }

    /** The largest batch that this heap can hold beside the memory budget. */
    public int batchBytesMax(int configured) {
        return batches > 0 ? (int) Math.min(configured, HEAP_BYTES / 4 / batches) : configured;
    }

    /**
     * The largest record of a compressed batch that a reader gets. It stays alive after the permit is closed, and each stage on
     * its way to a client admits one record of any size, so the heap must have room for several of them.
     */
    public int readableBytesMax(int configured) {
        return batches > 0 ? Math.min(configured, SHARED_BYTES) : configured;
    }

    /** A header takes two bytes in a batch and about 200 as objects, so one record's headers get a twentieth of the heap. */
    long headersMax() {
        return batches > 0 ? HEAP_BYTES / 4096 : Long.MAX_VALUE;
    }

    /** Releases the previous batch, then blocks until there is room for this one. */
    void acquire(int bytes) {
        if (batches == 0 || (batches > 1 && heldBytes > 0)) return;
        close();
        beforeLargeBatch.accept(bytes);
        int clamped = batches > 1 ? SHARED_BYTES : Math.min(bytes, SHARED_BYTES);
        SHARED.acquireUninterruptibly(clamped);
        heldBytes = clamped;
    }

    /** A reader has left its batch. */
    void leaveBatch() {
        if (batches == 1) close();
    }

    /** Releases the batch. The permit can be used again. */
    @Override
    public void close() {
        if (heldBytes == 0) return;
        SHARED.release(heldBytes);
        heldBytes = 0;
    }
}
