package akkord.actors.partition.core;

/**
 * Schedules the flushes required by a topic's {@code flush.messages} and {@code flush.ms}. Counts the records written
 * since the last flush began.
 */
final class FlushSchedule {

    private static final long NEVER = Long.MAX_VALUE;

    private long messages = NEVER;
    private long millis = NEVER;
    private long forcedOffset;
    private long unforcedSinceMillis = NEVER;

    /**
     * @param messages the number of unflushed records that triggers a flush
     * @param millis the age of unflushed records that triggers a flush; {@link Long#MAX_VALUE} for no limit
     */
    void set(long messages, long millis) {
        this.messages = messages;
        this.millis = millis;
    }

    /** A log was opened. Records from {@code flushedOffset} on count as unflushed. */
    void opened(long flushedOffset) {
        forcedOffset = flushedOffset;
        unforcedSinceMillis = NEVER;
    }

    void wrote(long nowMillis) {
        unforcedSinceMillis = Math.min(unforcedSinceMillis, nowMillis);
    }

    /** A flush up to {@code upToOffset} has begun. Later writes count for the next one. */
    void begun(long upToOffset) {
        forcedOffset = upToOffset;
        unforcedSinceMillis = NEVER;
    }

    boolean isDue(long logEndOffset, long nowMillis) {
        return logEndOffset - forcedOffset >= messages || nowMillis >= dueAtMillis();
    }

    /** {@link Long#MAX_VALUE} if no flush is scheduled by age. */
    long dueAtMillis() {
        boolean bounded = unforcedSinceMillis != NEVER && millis <= NEVER - unforcedSinceMillis;
        return bounded ? unforcedSinceMillis + millis : NEVER;
    }
}
