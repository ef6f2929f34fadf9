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

/** A journal that is open, from its files to the queue of what is to be written; and what this node has applied of it. */
record OpenJournal(
        PeerCalls peers, JournalState state, RaftNode raft, LeaderCalls leader, WriteQueue queue, ReadBarrier barrier)
        implements JournalAccess {

    private static final Logger LOG = LoggerFactory.getLogger(OpenJournal.class);

    /**
     * Who is told what.
     *
     * @param leaderKnown once there is one, here or on another node
     * @param logFailed the log could not be written, and will not be any more; may be told again
     */
    record Listeners(Leadership leadership, Runnable leaderKnown, Consumer<Throwable> logFailed) {}

    /**
     * @param gathered runs what is to wait until a few writes have come together
     * @param readers runs what follows for those who have waited for the state
     * @throws IOException naming the file, when something in the folder cannot be read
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
        WriteQueue queue = new WriteQueue(leader::append, settings.tuning(), gathered);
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

    /** Waits until the files are closed. What waits to be written fails with that sentence. */
    void close(String why) {
        // first: calls of the others are refused in a sentence, not by a server that closes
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
