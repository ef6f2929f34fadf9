package akkord.actors.share.core;

import akkord.actors.share.core.ShareEffect.CopyLetters;
import akkord.actors.share.core.ShareEvent.LettersDone;
import akkord.protocol.time.Backoff;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Schedules the copying of dead letters: one batch at a time, with a backoff after a failure. A letter is due until its
 * copy is acknowledged, so a crash in between repeats it, under the same number. This state is not persisted: a new core starts copying
 * at once.
 */
final class LetterCopies {

    private static final long NEVER = Long.MAX_VALUE;

    private final LettersDue due;
    private final ShareOutbox out;
    private final Supplier<ShareLimits> limits;
    private final LongSupplier newSeries;
    private int copy;
    private boolean busy;
    private long pauseMillis;
    private long notBeforeMillis;

    LetterCopies(ShareState state, ShareOutbox out, Supplier<ShareLimits> limits, LongSupplier newSeries) {
        this.newSeries = newSeries;
        this.due = state.letters();
        this.out = out;
        this.limits = limits;
    }

    void copyMore(long now) {
        if (due.isEmpty() || busy || now < notBeforeMillis) return;
        LetterLimits at = limits.get().letters();
        if (!at.wanted()) return;
        busy = true;
        if (!due.isNumbered()) out.emit(new ShareEvent.LettersNumbered(newSeries.getAsLong()));
        out.copy(new CopyLetters(++copy, due.first(at.perCopyMax()), due.firstNumbers()));
    }

    /** @param count see {@link akkord.protocol.share.DeadLetters.Copied} */
    void copied(int which, long count, boolean isStuck, long now) {
        if (!busy || which != copy) return;
        busy = false;
        if (count > 0) {
            out.emit(new LettersDone(count));
            pauseMillis = 0;
        }
        if (!isStuck) return;
        LetterLimits at = limits.get().letters();
        pauseMillis = new Backoff(at.retryMinMillis(), at.retryMaxMillis()).after(pauseMillis);
        notBeforeMillis = now + pauseMillis;
    }

    /** Abandons the copy in progress, whose letters have been deleted. */
    void forget() {
        busy = false;
        notBeforeMillis = 0;
    }

    boolean areUnderWay() {
        return !due.isEmpty() && limits.get().letters().wanted();
    }

    long nextDeadlineMillis() {
        return busy || !areUnderWay() ? NEVER : notBeforeMillis;
    }
}
