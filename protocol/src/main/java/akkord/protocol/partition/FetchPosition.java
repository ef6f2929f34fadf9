package akkord.protocol.partition;

/**
 * A follower's log end, from which it fetches next. Sent with a replica's fetch and attached to the result, so that the
 * result of an outdated fetch can be recognized.
 *
 * @param leader the node to fetch from
 * @param leaderEpoch that leader's epoch
 * @param fetchOffset the follower's log end; with {@code akkord.durability = disk} everything below is on its disk
 * @param lastFetchedEpoch the leader epoch of the follower's last record; -1 if it has none
 * @param logStartOffset the follower's log start, for which the leader waits when records are deleted; or {@link
 *     #CANNOT_WRITE}
 * @param compaction the follower's compaction progress
 */
public record FetchPosition(
        int leader,
        int leaderEpoch,
        long fetchOffset,
        int lastFetchedEpoch,
        long logStartOffset,
        CompactionProgress compaction) {

    /**
     * An impossible log start offset that means that the follower's disk is full. It is not in sync while it reports
     * this.
     */
    public static final long CANNOT_WRITE = -1;

    /** For a log that is not compacted. */
    public FetchPosition(int leader, int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long logStartOffset) {
        this(leader, leaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, CompactionProgress.NONE);
    }
}
