package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the operations of this node's persistence ids to the leader. A few go at once, since the leader batches them
 * anyway, and waiting here too would add Raft rounds to their latency. Many are batched, which saves messages.
 */
final class WriteQueue {

    private final JournalSettings.Tuning tuning;
    private final EntryQueue<Waiting, AppendedEntry> queue;
    private volatile @Nullable String closed;

    private record Waiting(Operation operation, int sizeBytes, long deadlineNanos, CompletableFuture<Outcome> done)
            implements EntryQueue.Part {
        @Override
        public String persistenceId() {
            return operation.persistenceId();
        }
    }

    /** Appends an entry to the Raft log; see {@link LeaderCalls#append}. */
    @FunctionalInterface
    interface Leader {
        CompletableFuture<AppendedEntry> append(byte[] entry, long deadlineNanos);
    }

    private record ToLeader(Leader leader) implements EntryQueue.Sender<Waiting, AppendedEntry> {
        @Override
        public CompletableFuture<AppendedEntry> send(List<Waiting> parts, int sizeBytes) {
            List<Operation> operations = parts.stream().map(Waiting::operation).toList();
            // Use the oldest deadline, so that operations queued while there was no majority fail soon.
            return leader.append(
                    Entry.encode(operations, sizeBytes), parts.get(0).deadlineNanos());
        }

        @Override
        public void completed(List<Waiting> parts, @Nullable AppendedEntry appended, @Nullable Throwable failure) {
            for (int i = 0; i < parts.size(); i++) {
                CompletableFuture<Outcome> done = parts.get(i).done();
                if (appended != null) done.complete(appended.outcomes().get(i));
                else done.completeExceptionally(failure);
            }
        }
    }

    /**
     * @param leadsAlone whether this node is the only voter. The leader's queue then has no other entries to wait for,
     *     and one entry at a time makes the best batches
     * @param gathered runs a task after the delay {@code gather-max}
     */
    WriteQueue(Leader leader, BooleanSupplier leadsAlone, JournalSettings.Tuning tuning, Executor gathered) {
        this.tuning = tuning;
        this.queue = new EntryQueue<>(
                new ToLeader(leader),
                () -> leadsAlone.getAsBoolean() ? 1 : tuning.writesInFlightMax(),
                tuning,
                gathered);
    }

    CompletableFuture<Outcome> submit(Operation operation) {
        int size = operation.sizeBytes();
        if (size > tuning.operationBytesMax())
            return refused("A write of " + size + " bytes is larger than akkord.journal.operation-bytes-max ("
                    + tuning.operationBytesMax() + ").");
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        long deadline = System.nanoTime() + tuning.writeTimeout().toNanos();
        if (queue.add(new Waiting(operation, size, deadline, done))) return done;
        String why = closed;
        return refused(
                why != null
                        ? why
                        : "The journal's queue is full (akkord.journal.queue-operations-max = "
                                + tuning.queueOperationsMax() + ").");
    }

    private static CompletableFuture<Outcome> refused(String why) {
        return CompletableFuture.failedFuture(new JournalUnavailableException(why, null));
    }

    void close(String why) {
        closed = why;
        queue.close().forEach(w -> w.done().completeExceptionally(new JournalUnavailableException(why, null)));
    }
}
