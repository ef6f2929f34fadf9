package akkord.actors.partition.core;

import akkord.protocol.domain.ErrorCode;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * A leader's proposals of in-sync replicas since the controller's last decision, sent one at a time. A proposal without
 * a response may have been accepted or may still be, so its members count as in sync until a newer decision is known.
 * All these proposals carry the same partition epoch: at most one is accepted, and a later one settles the outcome of
 * the earlier ones.
 */
final class UnsettledProposals {

    private final long retryMillis;
    private final long settleMillis;

    /** Members of the proposals that may have been accepted. */
    private final Set<Integer> perhapsRecorded = new TreeSet<>();

    private int unsettled;
    private boolean awaitsAnswer;
    private boolean settleNext;
    private long notBeforeMillis = Long.MIN_VALUE;

    /** @param settleMillis the shorter pause before a proposal that settles earlier ones */
    UnsettledProposals(long retryMillis, long settleMillis) {
        this.retryMillis = retryMillis;
        this.settleMillis = settleMillis;
    }

    Set<Integer> perhapsRecorded() {
        return perhapsRecorded;
    }

    boolean mayPropose(long nowMillis) {
        return !awaitsAnswer && nowMillis >= notBeforeMillis;
    }

    /** Whether some proposals have an unknown outcome, which only another proposal can settle. */
    boolean needsSettling() {
        return unsettled > 0;
    }

    /** Whether the next proposal must settle earlier ones. It then adds no replica, since that could get it refused. */
    boolean mayOnlyShrink() {
        return settleNext;
    }

    void proposed(Collection<Integer> members) {
        perhapsRecorded.addAll(members);
        unsettled++;
        awaitsAnswer = true;
        settleNext = false;
    }

    void refused(ErrorCode why, long nowMillis) {
        if (!wasOvertaken(why)) {
            unsettled = Math.max(0, unsettled - 1);
            settleNext = unsettled > 0;
            if (unsettled == 0) perhapsRecorded.clear();
        }
        answered(nowMillis);
    }

    /** Until the outcome is known, commits wait for the proposed members, so settling it has priority. */
    void unanswered(long nowMillis) {
        settleNext = true;
        answered(nowMillis);
    }

    private void answered(long nowMillis) {
        awaitsAnswer = false;
        notBeforeMillis = nowMillis + (settleNext ? settleMillis : retryMillis);
    }

    /**
     * Whether the controller has a newer decision, perhaps from this same proposal. The outcome is unknown until that
     * decision arrives.
     */
    private static boolean wasOvertaken(ErrorCode why) {
        return why == ErrorCode.INVALID_UPDATE_VERSION || why == ErrorCode.FENCED_LEADER_EPOCH;
    }

    /** A new decision has arrived, so earlier proposals can no longer be accepted. */
    void settled() {
        perhapsRecorded.clear();
        unsettled = 0;
        awaitsAnswer = false;
        settleNext = false;
        notBeforeMillis = Long.MIN_VALUE;
    }

    /** When the next proposal may be sent. */
    long wakeAtMillis(long nowMillis) {
        return !awaitsAnswer && notBeforeMillis > nowMillis ? notBeforeMillis : Long.MAX_VALUE;
    }
}
