package akkord.actors.share.core;

/**
 * The offsets from {@code first} to {@code last}, inclusive, which all have the same state.
 *
 * @param deliveries the delivery count; 0 once they are acknowledged or archived
 * @param member the holder of the lock; empty if there is none
 * @param lockUntilMillis when the lock expires; 0 if there is none
 */
record Stretch(long first, long last, Phase phase, int deliveries, String member, long lockUntilMillis) {

    private static final String NOBODY = "";

    static Stretch available(long first, long last, int deliveries) {
        return new Stretch(first, last, Phase.AVAILABLE, deliveries, NOBODY, 0);
    }

    static Stretch acquired(long first, long last, int deliveries, String member, long lockUntilMillis) {
        return new Stretch(first, last, Phase.ACQUIRED, deliveries, member, lockUntilMillis);
    }

    static Stretch of(StoredStretch stored) {
        return new Stretch(stored.first(), stored.last(), stored.phase(), stored.deliveries(), NOBODY, 0);
    }

    long count() {
        return last - first + 1;
    }

    boolean isHeldBy(String who) {
        return phase == Phase.ACQUIRED && member.equals(who);
    }

    Stretch within(long from, long to) {
        if (first >= from && last <= to) return this;
        return new Stretch(Math.max(first, from), Math.min(last, to), phase, deliveries, member, lockUntilMillis);
    }

    boolean isContinuedBy(Stretch next) {
        return next.first == last + 1
                && phase == next.phase
                && deliveries == next.deliveries
                && lockUntilMillis == next.lockUntilMillis
                && member.equals(next.member);
    }

    Stretch upTo(long newLast) {
        return new Stretch(first, newLast, phase, deliveries, member, lockUntilMillis);
    }

    /** The same range with another lock expiry. */
    Stretch lockedUntil(long millis) {
        return acquired(first, last, deliveries, member, millis);
    }

    /** The range as available, without counting the current delivery. */
    Stretch undelivered() {
        return available(first, last, deliveries - 1);
    }

    static Stretch of(HeldStretch held) {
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
