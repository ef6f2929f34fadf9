package akkord.protocol.services.deadletter;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Limits concurrent copies. The queue is bounded because each keeper on this node has at most one copy running or
 * queued.
 */
final class CopyTurns {

    private final Queue<CompletableFuture<Void>> line = new ArrayDeque<>();
    private final Executor threads;
    private int free;

    CopyTurns(int atATimeMax, Executor threads) {
        this.free = atATimeMax;
        this.threads = threads;
    }

    /** Completes when the caller holds a slot. Release it with {@link #done}. */
    CompletionStage<Void> take() {
        synchronized (this) {
            if (free > 0) {
                free--;
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> turn = new CompletableFuture<>();
            line.add(turn);
            return turn;
        }
    }

    void done() {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = line.poll();
            if (next == null) free++;
        }
        // On another thread: copies that fail at once would otherwise start each other recursively.
        if (next != null) next.completeAsync(() -> null, threads);
    }
}
