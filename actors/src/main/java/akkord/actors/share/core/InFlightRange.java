package akkord.actors.share.core;

/**
 * The offsets from {@code first} to {@code last}, inclusive, which all have the same state.
 *
 * @param deliveries the delivery count; 0 once they are acknowledged or archived
 * @param member the holder of the lock; empty if there is none
 * @param lockUntilMillis when the lock expires; 0 if there is none
 */
record InFlightRange(long first, long last, Phase phase, int deliveries, String member, long lockUntilMillis) {

    private static final String NOBODY = "";

    static InFlightRange available(long first, long last, int deliveries) {
        return new InFlightRange(first, last, Phase.AVAILABLE, deliveries, NOBODY, 0);
    }

    static InFlightRange acquired(long first, long last, int deliveries, String member, long lockUntilMillis) {
        return new InFlightRange(first, last, Phase.ACQUIRED, deliveries, member, lockUntilMillis);
    }

    static InFlightRange of(StoredStretch stored) {
        return new InFlightRange(stored.first(), stored.last(), stored.phase(), stored.deliveries(), NOBODY, 0);
    }

    long count() {
        return last - first + 1;
    }

    boolean isHeldBy(String who) {
        return phase == Phase.ACQUIRED && member.equals(who);
    }

    InFlightRange within(long from, long to) {
        if (first >= from && last <= to) return this;
        return new InFlightRange(Math.max(first, from), Math.min(last, to), phase, deliveries, member, lockUntilMillis);
    }

    boolean isContinuedBy(InFlightRange next) {
        return next.first == last + 1
                && phase == next.phase
                && deliveries == next.deliveries
                && lockUntilMillis == next.lockUntilMillis
                && member.equals(next.member);
    }

    InFlightRange upTo(long newLast) {
        return new InFlightRange(first, newLast, phase, deliveries, member, lockUntilMillis);
    }

    /** The same range with another lock expiry. */
    InFlightRange lockedUntil(long millis) {
        return acquired(first, last, deliveries, member, millis);
    }

    /** The range as available, without counting the current delivery. */
    InFlightRange undelivered() {
        return available(first, last, deliveries - 1);
    }

    static InFlightRange of(HeldStretch held) {
        return acquired(held.first(), held.last(), held.deliveries(), held.member(), held.lockUntilMillis());
    }

    HeldStretch held() {
        return new HeldStretch(first, last, deliveries, member, lockUntilMillis);
    }

    /** The persistent form. Locks do not survive a crash, and the current delivery is not counted. */
    StoredStretch stored() {
        return phase == Phase.ACQUIRED
                ? new StoredStretch(first, last, Phase.AVAILABLE, deliveries - 1)
                : new StoredStretch(first, last, phase, deliveries);
    }
}
