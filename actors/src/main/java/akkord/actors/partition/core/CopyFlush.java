package akkord.actors.partition.core;

/**
 * Makes a replica that is being added flush its copy before it may join the in-sync replicas. The move then deletes the former
 * replica, and with it records that had long been on a disk.
 *
 * <p>The follower holds back the fetch that would show it as caught up. After the flush it fetches freely for a while, because it
 * could never reach the end of a busy log if it flushed before each fetch.
 */
final class CopyFlush {

    /** How long one flush lets the replica try to join. Records that arrive meanwhile were written after the flush began. */
    static final long VALID_MILLIS = 5_000;

    private static final long UNKNOWN = -1;

    private final int nodeId;
    private long leaderHighWatermark = UNKNOWN;
    private long validUntilMillis = Long.MIN_VALUE;

    CopyFlush(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Whether the log must be flushed before the next fetch. */
    boolean isDue(ReplicaState state, long nowMillis) {
        return state.flushedOffset() < state.logEndOffset() && mayJoinUnflushed(state, nowMillis);
    }

    private boolean mayJoinUnflushed(ReplicaState state, long nowMillis) {
        return state.image().addingReplicas().contains(nodeId)
                && !state.inSyncReplicas().contains(nodeId)
                && state.logEndOffset() >= leaderHighWatermark
                && nowMillis >= validUntilMillis;
    }

    void leaderReported(long highWatermark) {
        leaderHighWatermark = highWatermark;
    }

    /** A flush has ended. It counts only if it covers a log that is known to have caught up. */
    void flushed(ReplicaState state, long nowMillis) {
        boolean isWhole = leaderHighWatermark != UNKNOWN && state.flushedOffset() >= state.logEndOffset();
        if (isWhole && mayJoinUnflushed(state, nowMillis)) validUntilMillis = nowMillis + VALID_MILLIS;
    }

    /** The log was opened or truncated. */
    void reset() {
        leaderHighWatermark = UNKNOWN;
        validUntilMillis = Long.MIN_VALUE;
    }
}
