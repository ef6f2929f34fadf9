package akkord.protocol.partition;

/**
 * Where a follower's log ends, and so where it goes on reading: sent with a replica's fetch, and carried by whatever
 * comes of it, so that news of an outdated fetch is known by not fitting any more.
 *
 * @param leader the node to fetch from
 * @param leaderEpoch in which it leads
 * @param fetchOffset the follower's log end; with {@code akkord.durability = disk} everything below is on its disk
 * @param lastFetchedEpoch the leader epoch of the follower's last record, -1 if it has none
 * @param logStartOffset where the follower's log begins: told the leader, who waits for that when records are deleted; or {@link
 *     #CANNOT_WRITE}
 * @param compaction of the follower's log
 */
public record FetchPosition(
        int leader,
        int leaderEpoch,
        long fetchOffset,
        int lastFetchedEpoch,
        long logStartOffset,
        CompactionProgress compaction) {

    /** The follower's disk is full. It is not in sync as long as it says so, for no log begins there. */
    public static final long CANNOT_WRITE = -1;

    /** Of a log that is not compacted. */
    public FetchPosition(int leader, int leaderEpoch, long fetchOffset, int lastFetchedEpoch, long logStartOffset) {
        this(leader, leaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset, CompactionProgress.NONE);
    }
}
