package akkord.persistence.journal;

import akkord.persistence.journal.peer.PeerCalls;
import akkord.persistence.journal.rpc.CallKind;
import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.protocol.time.Stages;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends a request to the leader, local or remote, and retries until a deadline if the leader is lost. A request may
 * therefore be executed twice. That is safe for an {@code Entry}, since {@code History} detects duplicates.
 */
final class LeaderCalls {

    private final RaftNode raft;
    private final LeaderQueue queue;
    private final PeerCalls peers;
    private final JournalState state;
    private final JournalSettings.Tuning tuning;
    private volatile boolean closed;

    private record Request(byte kind, byte[] bytes, long deadlineNanos, String limit) {
        long leftMillis() {
            return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        }
    }

    /**
     * @param queue this node's queue, used while it leads
     * @param state the state that this node has applied
     */
    LeaderCalls(RaftNode raft, LeaderQueue queue, PeerCalls peers, JournalState state, JournalSettings.Tuning tuning) {
        this.raft = raft;
        this.queue = queue;
        this.peers = peers;
        this.state = state;
        this.tuning = tuning;
        peers.serve(CallKind.APPEND, queue::append);
        peers.serve(
                CallKind.KNOWN_OPERATIONS, nothing -> CompletableFuture.completedFuture(new byte[] {Operation.FORGET}));
        peers.serve(CallKind.CHANGE_VOTERS, bytes -> changeHere(VoterChange.decode(bytes)));
    }

    /** Completes once the entry is committed and applied by the leader; tries at least once. */
    CompletableFuture<AppendedEntry> append(byte[] entry, long deadlineNanos) {
        Request request = new Request(CallKind.APPEND, entry, deadlineNanos, "write-timeout");
        return attempt(request).thenApply(AppendedEntry::decode);
    }

    CompletableFuture<Void> changeVoters(VoterChange change) {
        long deadline = System.nanoTime() + tuning.voterChangeTimeout().toNanos();
        Request request = new Request(CallKind.CHANGE_VOTERS, change.encode(), deadline, "voter-change-timeout");
        return attempt(request).thenAccept(nothing -> {});
    }

    private CompletableFuture<Boolean> knows(int node, byte operation) {
        return peers.call(node, CallKind.KNOWN_OPERATIONS, new byte[0], tuning.callTimeout())
                .handle((known, failure) -> failure == null && known.length > 0 && known[0] >= operation);
    }

    /**
     * Runs on the leader. Refuses to add a node that cannot read the log's entries: it would copy the log, vote, and
     * stop at the first such entry, which leaves a journal of two voters without a majority.
     */
    private CompletableFuture<byte[]> changeHere(VoterChange change) {
        boolean isNew = change.added() && !raft.voters().contains(change.nodeId());
        if (!isNew || !state.hasForgotten()) return raft.changeVoters(change);
        return knows(change.nodeId(), Operation.FORGET)
                .thenCompose(known -> known
                        ? raft.changeVoters(change)
                        : CompletableFuture.failedFuture(new JournalUnavailableException(
                                "Node " + change.nodeId()
                                        + " does not answer yet, or runs a version of Akkord that is too old to read this journal.",
                                null)));
    }

    void close(String why) {
        closed = true;
        queue.close(why);
    }

    private CompletableFuture<byte[]> attempt(Request request) {
        return once(request).exceptionallyCompose(failure -> {
            long backoffMillis = tuning.retryBackoff().toMillis();
            if (closed || request.leftMillis() <= backoffMillis)
                return CompletableFuture.failedFuture(gaveUp(request, failure));
            return Stages.later(tuning.retryBackoff(), () -> attempt(request));
        });
    }

    private CompletableFuture<byte[]> once(Request request) {
        OptionalInt leader = raft.leader();
        if (leader.isEmpty())
            return CompletableFuture.failedFuture(new JournalUnavailableException("No leader is known.", null));
        if (leader.getAsInt() != raft.nodeId())
            return peers.call(leader.getAsInt(), request.kind(), request.bytes(), callTimeout(request));
        // A local request has no call timeout: Ratis fails it when this node loses leadership.
        CompletableFuture<byte[]> here = request.kind() == CallKind.APPEND
                ? queue.append(request.bytes())
                : changeHere(VoterChange.decode(request.bytes()));
        return here.orTimeout(Math.max(1, request.leftMillis()), TimeUnit.MILLISECONDS);
    }

    /** A voter change lasts until the new voter has caught up, so its call may use all the remaining time. */
    private Duration callTimeout(Request request) {
        long left = Math.max(1, request.leftMillis());
        long most = request.kind() == CallKind.APPEND ? tuning.callTimeout().toMillis() : left;
        return Duration.ofMillis(Math.min(left, most));
    }

    private JournalUnavailableException gaveUp(Request request, Throwable failure) {
        return new JournalUnavailableException(
                "The journal did not confirm "
                        + (request.kind() == CallKind.APPEND
                                ? "an entry"
                                : VoterChange.decode(request.bytes()).toString())
                        + " in time (akkord.journal." + request.limit() + "): " + Failures.sentence(failure)
                        + " Of the voters " + raft.voters()
                        + " a majority must run and reach each other. It is not known whether it was kept.",
                failure);
    }
}
