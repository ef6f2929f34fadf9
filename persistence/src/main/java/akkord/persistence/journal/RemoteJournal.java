package akkord.persistence.journal;

import akkord.persistence.journal.peer.PeerCalls;
import akkord.persistence.journal.rpc.CallKind;
import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import akkord.persistence.journal.state.StateFile;
import akkord.protocol.time.Stages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Accesses the journal through the other voters while this node's own files cannot be written, so that a full disk does
 * not stop this node's actors. Finds the leader by trying each voter; followers refuse at once. As with {@link
 * LeaderCalls}, an entry may be applied twice.
 */
final class RemoteJournal implements JournalAccess {

    private final PeerCalls peers;
    private final List<Integer> others;
    private final JournalSettings.Tuning tuning;
    private final WriteQueue queue;
    /** The index in {@code others} of the voter that served the last request. */
    private volatile int first;

    private volatile boolean closed;

    private record Request(byte kind, byte[] bytes, long deadlineNanos) {
        long leftMillis() {
            return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        }
    }

    /**
     * @param others node ids; not empty
     * @param gathered runs a task after the delay in which writes are batched
     */
    RemoteJournal(PeerCalls peers, List<Integer> others, JournalSettings.Tuning tuning, Executor gathered) {
        this.peers = peers;
        this.others = List.copyOf(others);
        this.tuning = tuning;
        this.queue = new WriteQueue(this::append, () -> false, tuning, gathered);
    }

    @Override
    public CompletableFuture<Outcome> submit(Operation operation) {
        return queue.submit(operation);
    }

    /** The returned state holds only that id. */
    @Override
    public CompletableFuture<JournalState> read(String persistenceId) {
        long deadline = System.nanoTime() + tuning.writeTimeout().toNanos();
        byte[] id = persistenceId.getBytes(StandardCharsets.UTF_8);
        return ask(new Request(CallKind.READ, id, deadline), first, 0).thenApply(RemoteJournal::stateOf);
    }

    private static JournalState stateOf(byte[] bytes) {
        JournalState state = new JournalState();
        try {
            state.replaceWith(StateFile.decodeOne(bytes));
        } catch (IOException e) {
            throw new JournalUnavailableException("The journal's answer cannot be read: " + e.getMessage(), e);
        }
        return state;
    }

    private CompletableFuture<AppendedEntry> append(byte[] entry, long deadlineNanos) {
        return ask(new Request(CallKind.APPEND, entry, deadlineNanos), first, 0).thenApply(AppendedEntry::decode);
    }

    /** @param asked the number of consecutive attempts that were refused or timed out */
    private CompletableFuture<byte[]> ask(Request request, int whom, int asked) {
        Duration timeout = Duration.ofMillis(
                Math.max(1, Math.min(request.leftMillis(), tuning.callTimeout().toMillis())));
        return peers.call(others.get(whom), request.kind(), request.bytes(), timeout)
                .whenComplete((answer, failure) -> {
                    if (failure == null) first = whom;
                })
                .exceptionallyCompose(failure -> askNext(request, whom, asked + 1, failure));
    }

    private CompletableFuture<byte[]> askNext(Request request, int whom, int asked, Throwable failure) {
        int next = (whom + 1) % others.size();
        if (asked % others.size() != 0) return ask(request, next, asked);
        long backoffMillis = tuning.retryBackoff().toMillis();
        if (closed || request.leftMillis() <= backoffMillis)
            return CompletableFuture.failedFuture(new JournalUnavailableException(
                    "This node's journal cannot be written, and none of the nodes " + others
                            + " has served instead in time (akkord.journal.write-timeout): "
                            + Failures.sentence(failure),
                    failure));
        return Stages.later(tuning.retryBackoff(), () -> ask(request, next, asked));
    }

    /**
     * Called when this node's own journal is open again and may lead. Pending requests try each voter at most once
     * more.
     */
    void retire() {
        closed = true;
    }

    void close(String why) {
        retire();
        queue.close(why);
    }
}
