package akkord.persistence.journal;

import akkord.persistence.journal.peer.PeerCalls;
import akkord.persistence.journal.rpc.CallKind;
import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of an open journal, from the Raft server to the write queue, and the state that this node has applied. */
record OpenJournal(
        PeerCalls peers, JournalState state, RaftNode raft, LeaderCalls leader, WriteQueue queue, ReadBarrier barrier)
        implements JournalAccess {

    private static final Logger LOG = LoggerFactory.getLogger(OpenJournal.class);

    /**
     * The journal's callbacks.
     *
     * @param leaderKnown called when a leader is known, local or remote
     * @param logFailed called, possibly more than once, when writing the log has failed for good
     */
    record Listeners(Leadership leadership, Runnable leaderKnown, Consumer<Throwable> logFailed) {}

    /**
     * @param gathered runs a task after the delay in which writes are batched
     * @param readers completes the reads that waited for the state
     * @throws IOException if a file in the folder cannot be read; the message names it
     */
    static OpenJournal open(
            JournalSettings settings, PeerCalls peers, Listeners listeners, Executor gathered, Executor readers)
            throws IOException {
        JournalState state = new JournalState();
        AppliedIndex applied = new AppliedIndex(readers);
        JournalStateMachine machine = new JournalStateMachine(state, applied, listeners, settings.tuning());
        RaftNode raft = RaftNode.open(settings, machine, peers);
        LeaderQueue shared = new LeaderQueue(raft::append, settings.tuning(), gathered);
        LeaderCalls leader = new LeaderCalls(raft, shared, peers, state, settings.tuning());
        WriteQueue queue = new WriteQueue(leader::append, raft::leadsAlone, settings.tuning(), gathered);
        ReadBarrier barrier = new ReadBarrier(raft, leader, applied, settings.tuning());
        peers.serve(CallKind.READ, id -> barrier.pass()
                .thenApply(nothing -> state.encoded(new String(id, StandardCharsets.UTF_8))));
        return new OpenJournal(peers, state, raft, leader, queue, barrier);
    }

    @Override
    public CompletableFuture<Outcome> submit(Operation operation) {
        return queue.submit(operation);
    }

    @Override
    public CompletableFuture<JournalState> read(String persistenceId) {
        return barrier.pass().thenApply(nothing -> state);
    }

    /** Blocks until the files are closed. Queued writes fail with the message {@code why}. */
    void close(String why) {
        // First, so that calls from peers get a clear error instead of reaching a closing server.
        peers.serveNothing();
        leader.close(why);
        queue.close(why);
        barrier.close(why);
        try {
            raft.close();
        } catch (IOException e) {
            LOG.warn("the journal's files were not closed cleanly", e);
        }
    }
}
