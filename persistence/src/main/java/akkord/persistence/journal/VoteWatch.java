package akkord.persistence.journal;

import akka.actor.ActorSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Looks now and then whether a voter can write how it votes. Ratis 3.3.0 tells when its log cannot be written, but not when a vote
 * cannot: then it stays a candidate that asks nobody, and for good, whatever space there is later.
 *
 * @param isOpen false: it is watched no more
 * @param failed told once when a vote could not be written
 */
record VoteWatch(
        ActorSystem system, JournalSettings settings, Predicate<OpenJournal> isOpen, Consumer<Throwable> failed) {

    /** A candidate asks for votes at least once between two looks, unless the machine is very slow. */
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
        // one that is only slow has space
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
