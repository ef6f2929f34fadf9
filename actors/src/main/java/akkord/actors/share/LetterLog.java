package akkord.actors.share;

import akkord.actors.share.core.ShareEffect.LettersLost;
import akkord.protocol.domain.Refusal;
import akkord.protocol.share.DeadLetter;
import akkord.protocol.share.DeadLetters.Copied;
import akkord.protocol.share.ShareKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the dead-letter failures of a share-partition. The same failure is logged again only after ten minutes. */
final class LetterLog {

    private static final Logger LOG = LoggerFactory.getLogger(LetterLog.class);
    private static final long AGAIN_MILLIS = 600_000;

    private final ShareKey key;
    private @Nullable String lastLogged;
    private long loggedAtMillis;

    LetterLog(ShareKey key) {
        this.key = key;
    }

    /** @param due the number of offsets that still wait to be copied */
    void copied(Copied copied, long due, long nowMillis) {
        Refusal why = copied.why();
        if (why == null) {
            if (lastLogged != null) LOG.info("the dead letters of {} are written again; {} still wait", key, due);
            lastLogged = null;
            return;
        }
        boolean isKnown = why.message().equals(lastLogged) && nowMillis - loggedAtMillis < AGAIN_MILLIS;
        if (isKnown) return;
        lastLogged = why.message();
        loggedAtMillis = nowMillis;
        LOG.warn(
                "{} dead letters of {} wait, and are tried again: {}. Deliveries pause at akkord.share.dead-letters.waiting-max",
                due,
                key,
                why.message());
    }

    void lost(LettersLost letters) {
        long count = letters.letters().stream().mapToLong(DeadLetter::count).sum();
        LOG.warn("{} dead letters of {} were not written yet and never will be: its state is deleted", count, key);
    }
}
