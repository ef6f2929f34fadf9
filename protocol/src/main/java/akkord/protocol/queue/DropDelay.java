package akkord.protocol.queue;

/**
 * Delays {@code drop-head} while a consumer is about to take ready messages. Consumers get messages in batches, so a burst between two
 * batches would otherwise push out messages for which they have room. Not thread-safe.
 */
public final class DropDelay {

    /** Bounds the time above the limit, also if the consumers always have room and are slower than the publishers. */
    private static final long MILLIS_MAX = 1_000;

    private long endMillis = Long.MAX_VALUE;

    /**
     * Returns whether the queue keeps its excess for now. Call it after each dispatch.
     *
     * @param isWanted whether the queue is above its limit, and a consumer is about to take messages
     */
    public boolean update(boolean isWanted, long nowMillis) {
        boolean delays = isWanted && nowMillis < endMillis;
        endMillis = delays ? Math.min(endMillis, nowMillis + MILLIS_MAX) : Long.MAX_VALUE;
        return delays;
    }

    /** Returns when the delay ends; Long.MAX_VALUE if there is none. */
    public long endMillis() {
        return endMillis;
    }
}
