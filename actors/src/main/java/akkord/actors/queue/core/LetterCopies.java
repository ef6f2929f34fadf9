package akkord.actors.queue.core;

import akkord.protocol.offsets.OffsetSet;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.keeper.KeeperChores;
import java.util.List;

/**
 * Decides which dead letters are copied next. A letter that a destination has refused waits, and later ones pass it. The waiting letters
 * are tried again in rounds, one copy at a time, so that they neither starve nor take all the time.
 */
final class LetterCopies {

    /** A round's copies are this many times closer together than the rounds. */
    private static final int COPIES_PER_PAUSE = 10;

    private final QueueState state;
    private final QueueOutbox out;
    private final QueueLimits limits;
    private final OffsetSet waiting = new OffsetSet();

    private boolean isCopying;

    /** After a copy that has failed as a whole. */
    private long pausedUntilMillis;

    /** The round goes on at this offset, at this time. */
    private long retryFrom;

    private long retryMillis;
    private boolean isRetrying;

    LetterCopies(QueueState state, QueueOutbox out, QueueLimits limits) {
        this.state = state;
        this.out = out;
        this.limits = limits;
    }

    void startNext(long nowMillis) {
        if (nowMillis < nextMillis()) return;
        if (!waiting.isEmpty() && nowMillis >= retryMillis) retrySome(nowMillis);
        var oldest = state.backlog().oldestLetters(limits.lettersPerCopyMax(), waiting);
        if (oldest == null) return;
        isCopying = true;
        out.add(new QueueEffect.CopyLetters(
                new KeeperChores.Letters(oldest.getKey(), oldest.getValue(), state.truncations(), state.start())));
    }

    void ended(List<Span> copied, List<Span> refused, long nowMillis) {
        if (waiting.isEmpty() || isRetrying) {
            long pause = limits.letterRetryMillis();
            if (retryFrom > 0) pause = copied.isEmpty() ? pause / COPIES_PER_PAUSE : 0;
            retryMillis = nowMillis + pause;
        }
        isCopying = false;
        isRetrying = false;
        refused.forEach(waiting::add);
        if (copied.isEmpty() && refused.isEmpty()) pausedUntilMillis = nowMillis + limits.letterRetryMillis();
        if (!copied.isEmpty() && !state.isForgotten()) out.emit(new QueueEvent.LettersCopied(copied));
    }

    /** When the next copy can start; Long.MAX_VALUE if there is none to start. */
    long nextMillis() {
        if (isCopying || state.backlog().letterCount() == 0) return Long.MAX_VALUE;
        return state.backlog().letterCount() > waiting.size()
                ? pausedUntilMillis
                : Math.max(pausedUntilMillis, retryMillis);
    }

    boolean isIdle() {
        return !isCopying && state.backlog().letterCount() == 0;
    }

    private void retrySome(long nowMillis) {
        List<Span> next = Backlog.lowest(waiting.between(retryFrom, Long.MAX_VALUE), limits.lettersPerCopyMax());
        Span.forEach(next, waiting::remove);
        retryFrom = next.isEmpty() ? 0 : next.get(next.size() - 1).end();
        if (waiting.next(retryFrom) == OffsetSet.NONE) retryFrom = 0;
        retryMillis = nowMillis + limits.letterRetryMillis() / COPIES_PER_PAUSE;
        isRetrying = true;
    }
}
