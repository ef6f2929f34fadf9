package akkord.protocol.schemas.limits;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.schemas.SchemaLimits;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the trees of large payloads in the memory budget. */
public final class PayloadTrees {

    /** A value may take two bytes in a payload. */
    private static final long VALUE_BYTES = 200;

    private static final int SMALL_BYTES_MAX = 1 << 20;

    private PayloadTrees() {}

    /** Blocks until there is room. The work may wait only for {@link JsonOutput}, and its result must not hold the tree. */
    public static <T extends @Nullable Object> T withRoom(int payloadBytes, SchemaLimits limits, Supplier<T> work) {
        long treeBytes = VALUE_BYTES * Math.min(payloadBytes / 2, limits.jsonValuesMax());
        if (treeBytes <= SMALL_BYTES_MAX) return work.get();
        try (MemoryAccount memory = limits.memory().open(Pool.PAYLOAD_TREES)) {
            memory.reserve(treeBytes).join();
            return work.get();
        }
    }
}
