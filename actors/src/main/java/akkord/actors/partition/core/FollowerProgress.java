package akkord.actors.partition.core;

import akkord.protocol.partition.FetchPosition;

/**
 * A leader's record of one follower's progress in the current leader epoch.
 *
 * @param nodeEpoch of the follower's process; -1 before its first fetch
 * @param logEnd the follower's log end offset; -1 before its first fetch
 * @param logStart the follower's log start offset; -1 before its first fetch, and while it cannot write
 * @param caughtUpMillis when it was last at the leader's log end
 * @param fetchedMillis the time of its last fetch
 * @param leaderEndThen the leader's log end offset at that fetch; on reaching it, the follower counts as caught up at
 *     that time
 */
record FollowerProgress(
        long nodeEpoch, long logEnd, long logStart, long caughtUpMillis, long fetchedMillis, long leaderEndThen) {

    static FollowerProgress unknown(long nodeEpoch, long nowMillis) {
        return new FollowerProgress(nodeEpoch, -1, -1, nowMillis, nowMillis, Long.MAX_VALUE);
    }

    boolean isKnown() {
        return logEnd >= 0;
    }

    /** A follower that cannot write reports no log start offset, and may not join the in-sync replicas. */
    boolean canWrite() {
        return logStart != FetchPosition.CANNOT_WRITE;
    }

    /** A fetch from a newer process of the node replaces the progress. An outdated fetch is ignored. */
    FollowerProgress fetched(ReplicaEvent.FollowerFetched fetch, long leaderEnd, long nowMillis) {
        boolean sameProcess = fetch.nodeEpoch() == nodeEpoch;
        if (fetch.nodeEpoch() < nodeEpoch || (sameProcess && fetch.fetchOffset() < logEnd)) return this;
        long caughtUp = caughtUpMillis;
        if (fetch.fetchOffset() >= leaderEnd) caughtUp = nowMillis;
        else if (fetch.fetchOffset() >= leaderEndThen) caughtUp = Math.max(caughtUp, fetchedMillis);
        return new FollowerProgress(
                fetch.nodeEpoch(), fetch.fetchOffset(), fetch.logStartOffset(), caughtUp, nowMillis, leaderEnd);
    }

    /** The time from which the follower counts as lagging; never while it is at the leader's log end. */
    long lagsFromMillis(long leaderEnd, long lagMillisMax) {
        return logEnd >= leaderEnd ? Long.MAX_VALUE : caughtUpMillis + lagMillisMax;
    }
}
