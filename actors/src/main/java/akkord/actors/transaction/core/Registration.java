package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEffect.Announce;
import akkord.protocol.transaction.DirectoryEntry;
import org.jspecify.annotations.Nullable;

/**
 * A transactional id's entry in the directory. The id is registered as in use before any write, so the directory finds
 * every open transaction when the coordinator's node is lost, without tracking single transactions.
 */
final class Registration {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long AGAIN_MILLIS = 1_000;

    private final String transactionalId;
    private final TransactionOutbox out;
    private @Nullable DirectoryEntry told;
    private long toldAtMillis;
    /** The entry that the directory has confirmed; null if unknown. */
    private @Nullable DirectoryEntry known;

    Registration(String transactionalId, TransactionOutbox out) {
        this.transactionalId = transactionalId;
        this.out = out;
    }

    /**
     * Whether the directory has confirmed the id as in use. If not, announces that, and the caller must wait for the
     * reply.
     */
    boolean isInUse(long now) {
        DirectoryEntry inUse = DirectoryEntry.inUse(transactionalId);
        // a late confirmation is not enough: the id may have been announced as idle since
        if (inUse.equals(told) && inUse.equals(known)) return true;
        if (!inUse.equals(told)) tell(inUse, now);
        return false;
    }

    /** Announces that the id is idle. */
    void rest(DirectoryEntry atRest, long now) {
        if (!isKnown(atRest) && !atRest.equals(told)) tell(atRest, now);
    }

    boolean isKnown(DirectoryEntry entry) {
        return entry.equals(known);
    }

    private void tell(DirectoryEntry entry, long now) {
        told = entry;
        toldAtMillis = now;
        known = null;
        out.add(new Announce(entry));
    }

    /**
     * Handles a confirmation. Announcements may be reordered, so the latest is repeated if an older one is confirmed
     * after it.
     */
    void announced(DirectoryEntry entry, long now) {
        DirectoryEntry before = known;
        known = entry;
        if (before != null && before.equals(told) && !before.equals(entry)) tell(before, now);
    }

    void timePassed(long now) {
        if (told != null && now >= nextDeadlineMillis()) tell(told, now);
    }

    /** When to repeat an unconfirmed announcement. */
    long nextDeadlineMillis() {
        return told == null || told.equals(known) ? NEVER : toldAtMillis + AGAIN_MILLIS;
    }
}
