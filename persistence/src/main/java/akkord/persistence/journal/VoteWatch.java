package akkord.persistence.journal;

import akka.actor.ActorSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Periodically checks that a voter can write its vote. Ratis 3.3.0 reports a failed write of its log but not of a vote:
 * the node then stays a candidate that never requests votes, even after space is freed.
 *
 * @param isOpen the watch ends when this returns false
 * @param failed called once if a vote could not be written
 */
record VoteWatch(
        ActorSystem system, JournalSettings settings, Predicate<OpenJournal> isOpen, Consumer<Throwable> failed) {

    /** A candidate requests votes at least once between two checks, unless the machine is very slow. */
    private static final int IDLE_LOOKS_MAX = 5;

    void begin(OpenJournal watched) {
        lookLater(watched, 0);
    }

    private void lookLater(OpenJournal watched, int idleLooks) {
        Duration reopen = settings.tuning().reopenInterval();
        Duration election = settings.tuning().electionTimeoutMax();
        Duration interval = reopen.compareTo(election) > 0 ? reopen : election;
        system.scheduler().scheduleOnce(interval, () -> look(watched, idleLooks), system.dispatcher());
    }

    private void look(OpenJournal watched, int idleLooks) {
        if (!isOpen.test(watched)) return;
        int idle = watched.raft().isIdleCandidate() ? idleLooks + 1 : 0;
        // With a full disk one idle check is enough; otherwise the candidate may only be slow.
        if (idle >= IDLE_LOOKS_MAX || (idle > 0 && isFull()))
            failed.accept(new IOException("a vote could not be written"));
        else lookLater(watched, idle);
    }

    private boolean isFull() {
        try {
            return !JournalFolder.hasSpace(settings);
        } catch (IOException unknown) {
            return false;
        }
    }
}
