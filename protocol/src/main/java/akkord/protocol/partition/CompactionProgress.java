package akkord.protocol.partition;

/**
 * How far one replica, or all replicas of a partition, have compacted. A follower sends its own progress with its fetches, and
 * the leader responds with that of all replicas.
 *
 * <p>A new replica may copy the start of its log from one replica and the rest from another. So a tombstone or a transaction
 * marker may be removed only when no replica has a record left that depends on it.
 *
 * @param compactedBelow no record depends on a tombstone or marker below this offset
 * @param wantedBelow expired tombstones or markers below this offset wait for removal, so every replica should compact up to
 *     it; 0 if there are none
 */
public record CompactionProgress(long compactedBelow, long wantedBelow) {

    /** Also stands for a replica that has not reported: it is down, or runs a version that does not report. */
    public static final CompactionProgress NONE = new CompactionProgress(0, 0);

    /** The progress of both replicas together. */
    public CompactionProgress and(CompactionProgress other) {
        return new CompactionProgress(
                Math.min(compactedBelow, other.compactedBelow), Math.max(wantedBelow, other.wantedBelow));
    }
}
