package akkord.protocol.partition;

import akkord.protocol.partition.LogReader.EpochEnd;
import java.util.function.IntFunction;

/**
 * Whether a follower's log is a prefix of the leader's. The leader checks this before it sends any record: two logs
 * that hold the same offset in the same epoch agree up to there (KIP-101, KIP-279, KIP-320).
 */
public sealed interface FollowerAgreement {

    /** The logs agree: the follower has everything below its fetch offset. */
    enum Agreed implements FollowerAgreement {
        AGREED
    }

    /**
     * @param leaders the end, in the leader's log, of the largest epoch that both may hold; the follower truncates to
     *     it
     */
    record Diverging(EpochEnd leaders) implements FollowerAgreement {}

    /** The two have nothing in common: the follower starts again at the leader's first record. */
    record OutOfRange() implements FollowerAgreement {}

    /**
     * Whether a follower of a tiered partition lacks records that are not in the object store either, and so must copy the
     * leader's local log anew before it may be in sync. That happens when an unclean election has dropped remote segments that the
     * follower had already deleted.
     *
     * @param uploadOffset see {@link TierStatus#uploadOffset}
     */
    static boolean lacksUnuploadedRecords(long followerStartOffset, long leaderLocalStartOffset, long uploadOffset) {
        return followerStartOffset > Math.max(leaderLocalStartOffset, uploadOffset);
    }

    /**
     * @param epochs {@link LogReader#endOffsetForEpoch} of the leader's log
     * @param lastFetchedEpoch -1 where the follower holds no record
     */
    static FollowerAgreement check(
            IntFunction<EpochEnd> epochs,
            long logStartOffset,
            long logEndOffset,
            long fetchOffset,
            int lastFetchedEpoch) {
        boolean inRange = fetchOffset >= logStartOffset && fetchOffset <= logEndOffset;
        if (lastFetchedEpoch < 0) return inRange ? Agreed.AGREED : new OutOfRange();
        EpochEnd leaders = epochs.apply(lastFetchedEpoch);
        if (leaders.leaderEpoch() < 0) return new OutOfRange();
        boolean agrees = leaders.leaderEpoch() == lastFetchedEpoch && leaders.endOffset() >= fetchOffset;
        if (!agrees) return new Diverging(leaders);
        // If the epoch begins only after the follower's last record, that record was copied with a damaged epoch.
        EpochEnd before = epochs.apply(lastFetchedEpoch - 1);
        if (before.leaderEpoch() >= 0 && before.endOffset() >= fetchOffset && inRange) return new Diverging(before);
        return inRange ? Agreed.AGREED : new OutOfRange();
    }
}
