package akkord.protocol.memory.core;

import java.util.function.ToLongFunction;

/**
 * Divides a node's memory for state among the {@link StateKind}s. Each kind has a guaranteed share, and may take whatever the others
 * leave, so one kind that is full does not stop the rest.
 *
 * @param bytesMax of all kinds together
 * @param withClientsBytesMax of the state and the heap that the doors hold for clients together
 */
public record StateLimits(long bytesMax, long withClientsBytesMax) {

    public static final long UNLIMITED = Long.MAX_VALUE / 4;

    private static final long GUARANTEED_BYTES_MAX = 8L << 20;
    private static final long SPARE_BYTES_MIN = 32L << 20;
    private static final StateKind[] KINDS = StateKind.values();

    /** The limits of a JVM with this heap. */
    public static StateLimits ofHeap(long heapBytesMax) {
        long spare = Math.max(SPARE_BYTES_MIN, heapBytesMax - MemoryLimits.NODE_HEAP_BYTES);
        return new StateLimits(spare / 4 * 3, spare / 8 * 7);
    }

    /** What each kind may hold whatever the others do. It is also the size of a kind's reserve. */
    public long guaranteedBytes() {
        return Math.min(GUARANTEED_BYTES_MAX, bytesMax / 24);
    }

    /** The most that the kind may hold while the other kinds and the doors hold so much. */
    public long of(StateKind kind, ToLongFunction<StateKind> heldBytes, long clientBytes) {
        long leftByKinds = bytesMax;
        long leftInHeap = withClientsBytesMax - clientBytes;
        for (StateKind other : KINDS) {
            if (other == kind) continue;
            long held = heldBytes.applyAsLong(other);
            leftByKinds -= Math.max(guaranteedBytes(), held);
            leftInHeap -= held;
        }
        return Math.max(guaranteedBytes(), Math.min(leftByKinds, leftInHeap));
    }
}
