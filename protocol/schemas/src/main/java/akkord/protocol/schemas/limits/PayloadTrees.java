package akkord.protocol.schemas.limits;

import akkord.protocol.schemas.SchemaLimits;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Bounds the heap that all threads of the process use for the trees of large payloads: an eighth of it, or one larger tree alone. */
public final class PayloadTrees {

    /** A value may take two bytes in a payload. */
    private static final long VALUE_BYTES = 200;

    private static final int SMALL_BYTES_MAX = 1 << 20;
    private static final int SHARED_BYTES =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 8);
    private static final Semaphore SHARED = new Semaphore(SHARED_BYTES, true);

    private PayloadTrees() {}

    /** Blocks until there is room. The work must wait for nothing, and its result must not hold the tree. */
    public static <T extends @Nullable Object> T withRoom(int payloadBytes, SchemaLimits limits, Supplier<T> work) {
        long treeBytes = VALUE_BYTES * Math.min(payloadBytes / 2, limits.jsonValuesMax());
        if (treeBytes <= SMALL_BYTES_MAX) return work.get();
        int held = (int) Math.min(treeBytes, SHARED_BYTES);
        SHARED.acquireUninterruptibly(held);
        try {
            return work.get();
        } finally {
            SHARED.release(held);
        }
    }
}
