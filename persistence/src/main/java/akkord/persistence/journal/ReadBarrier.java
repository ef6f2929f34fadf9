package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes a read linearizable: commits an empty entry and waits until this node has applied it. The read then sees every
 * write confirmed before it began, and a deposed leader, which cannot commit, serves no read.
 *
 * <p>Ratis' read index is not used: once an index has been acknowledged, Ratis 3.3.0 returns it again without asking a
 * majority, even on a deposed leader. Only starting actors read, so an entry is affordable. Reads that arrive while an
 * entry is in flight share the next one.
 */
final class ReadBarrier {

    /** An entry without any operation. */
    static final byte[] NOTHING = Entry.encode(List.of(), 16);

    private final RaftNode raft;
    private final LeaderCalls leader;
    private final AppliedIndex applied;
    private final JournalSettings.Tuning tuning;
    private @Nullable CompletableFuture<Void> next;
    private boolean inFlight;

    ReadBarrier(RaftNode raft, LeaderCalls leader, AppliedIndex applied, JournalSettings.Tuning tuning) {
        this.raft = raft;
        this.leader = leader;
        this.applied = applied;
        this.tuning = tuning;
    }

    /** Completes when this node's state holds all that was confirmed, anywhere, before the call. */
    CompletableFuture<Void> pass() {
        if (raft.leadsAlone()) return CompletableFuture.completedFuture(null);
        CompletableFuture<Void> mine;
        synchronized (this) {
            if (next == null) next = new CompletableFuture<>();
            mine = next;
            if (inFlight) return mine.copy();
            inFlight = true;
        }
        send();
        return mine.copy();
    }

    /** Fails the reads that wait for an entry to be applied. */
    void close(String why) {
        applied.close(why);
    }

    private void send() {
        CompletableFuture<Void> current;
        synchronized (this) {
            current = next;
            next = null;
            inFlight = current != null;
        }
        if (current == null) return;
        leader.append(NOTHING, System.nanoTime() + tuning.writeTimeout().toNanos())
                .whenComplete((appended, failure) -> send())
                .thenCompose(appended -> awaitApplied(appended.index()))
                .whenComplete((nothing, failure) -> {
                    if (failure == null) current.complete(null);
                    else current.completeExceptionally(failure);
                });
    }

    /** A follower learns of a commit only with the next entry or heartbeat, so a second entry saves it up to a heartbeat's interval. */
    private CompletableFuture<Void> awaitApplied(long index) {
        CompletableFuture<Void> reached = applied.await(index, tuning.writeTimeout());
        if (!reached.isDone() && !isInFlight())
            leader.append(NOTHING, System.nanoTime() + tuning.callTimeout().toNanos())
                    .exceptionally(leftToTheHeartbeat -> null);
        return reached;
    }

    private synchronized boolean isInFlight() {
        return inFlight;
    }
}
