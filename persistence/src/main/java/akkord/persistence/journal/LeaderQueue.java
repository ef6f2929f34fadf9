package akkord.persistence.journal;

import akkord.persistence.journal.state.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, joins concurrent appends from several nodes into one Raft entry, so that they are replicated and
 * forced to disk together.
 */
final class LeaderQueue {

    private final JournalSettings.Tuning tuning;
    private final EntryQueue<Waiting, RaftNode.Applied> queue;

    /** @param entry the encoded {@link Entry} */
    private record Waiting(byte[] entry, CompletableFuture<byte[]> done) implements EntryQueue.Part {
        @Override
        public int sizeBytes() {
            return entry.length;
        }
    }

    /** Raft's log; see {@link RaftNode#append}. */
    @FunctionalInterface
    interface Log {
        CompletableFuture<RaftNode.Applied> append(byte[] entry);
    }

    private record ToLog(Log log) implements EntryQueue.Sender<Waiting, RaftNode.Applied> {
        @Override
        public CompletableFuture<RaftNode.Applied> send(List<Waiting> parts, int sizeBytes) {
            if (parts.size() == 1) return log.append(parts.get(0).entry());
            return log.append(Entry.join(entries(parts), sizeBytes));
        }

        private static List<byte[]> entries(List<Waiting> parts) {
            return parts.stream().map(Waiting::entry).toList();
        }

        @Override
        public void completed(List<Waiting> parts, RaftNode.@Nullable Applied applied, @Nullable Throwable failure) {
            if (applied == null) {
                parts.forEach(waiting -> waiting.done().completeExceptionally(failure));
                return;
            }
            List<byte[]> outcomes = Entry.split(applied.outcomes(), entries(parts));
            for (int i = 0; i < parts.size(); i++)
                parts.get(i).done().complete(AppendedEntry.encode(applied.index(), outcomes.get(i)));
        }
    }

    /** @param gathered runs a task after the delay {@code gather-max} */
    LeaderQueue(Log log, JournalSettings.Tuning tuning, Executor gathered) {
        this.tuning = tuning;
        this.queue = new EntryQueue<>(new ToLog(log), () -> 1, tuning, gathered);
    }

    /** Completes once the entry is committed and applied here, with the bytes of {@link AppendedEntry}. */
    CompletableFuture<byte[]> append(byte[] entry) {
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        if (queue.add(new Waiting(entry, done))) return done;
        return CompletableFuture.failedFuture(new JournalUnavailableException(
                "The leader's queue is full (akkord.journal.queue-operations-max = " + tuning.queueOperationsMax()
                        + ") or was closed.",
                null));
    }

    void close(String why) {
        queue.close().forEach(w -> w.done().completeExceptionally(new JournalUnavailableException(why, null)));
    }
}
