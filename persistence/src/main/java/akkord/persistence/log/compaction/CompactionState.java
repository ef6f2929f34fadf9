package akkord.persistence.log.compaction;

import akkord.protocol.partition.CompactionProgress;

/**
 * The state of one log after its last compaction pass.
 *
 * @param dirtyFrom the next pass maps keys from this offset on
 * @param cleanBelow no record depends on a tombstone or marker below this offset; less than {@code dirtyFrom} if a
 *     batch could not be read
 * @param removableBelow the tombstones and markers that are removed next lie below this offset; 0 if there are none
 * @param removableAtMillis when all of those have expired
 */
public record CompactionState(long dirtyFrom, long cleanBelow, long removableBelow, long removableAtMillis) {

    /** Of a log that was never compacted. */
    public static final CompactionState NONE = new CompactionState(0, 0, 0, 0);

    /** The progress that the replica reports to the others. */
    public CompactionProgress progress(long logStartOffset, long nowMillis) {
        return new CompactionProgress(Math.max(cleanBelow, logStartOffset), hasExpired(nowMillis) ? removableBelow : 0);
    }

    /**
     * Up to where a log that is not dirty enough is compacted all the same; -1 if it need not be. A pass for another replica ends
     * exactly at the wanted offset. If it went further, it would find more tombstones and force the others to follow, without end.
     *
     * @param from where the dirty part begins
     * @param cleanableBelow up to where the log can be compacted now
     * @param all the progress of all replicas
     */
    public long forcedPassBelow(long from, long cleanableBelow, CompactionProgress all, long nowMillis) {
        if (from < all.wantedBelow() && all.wantedBelow() <= cleanableBelow) return all.wantedBelow();
        return hasExpired(nowMillis) && removableBelow <= all.compactedBelow() ? from : -1;
    }

    private boolean hasExpired(long nowMillis) {
        return removableBelow > 0 && removableAtMillis <= nowMillis;
    }

    /** After the log was truncated to {@code offset}. */
    public CompactionState truncatedTo(long offset) {
        return new CompactionState(
                Math.min(dirtyFrom, offset),
                Math.min(cleanBelow, offset),
                Math.min(removableBelow, offset),
                removableAtMillis);
    }
}
