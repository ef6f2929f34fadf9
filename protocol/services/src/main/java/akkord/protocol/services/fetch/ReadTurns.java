package akkord.protocol.services.fetch;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets only so many fetch streams read at a time. A turn lasts until the answer has reached its stream, which takes no client, so
 * waiting for one is safe. Without turns, one large batch that a thousand streams wait for is in a thousand mailboxes. Any thread.
 */
final class ReadTurns {

    private record Turn(CompletableFuture<Void> begun, CompletableFuture<?> over) {}

    private final Queue<Turn> waiting = new ArrayDeque<>();
    private int free;

    ReadTurns(int turnsMax) {
        free = turnsMax;
    }

    /** Completes when the turn begins; maybe never, if it is {@code over} before. */
    CompletionStage<Void> until(CompletableFuture<?> over) {
        Turn turn = new Turn(new CompletableFuture<>(), over);
        synchronized (this) {
            if (free == 0) {
                waiting.add(turn);
                return turn.begun();
            }
            free--;
        }
        begin(turn);
        return turn.begun();
    }

    private void begin(Turn turn) {
        turn.over().thenRun(this::passOn);
        turn.begun().complete(null);
    }

    private void passOn() {
        Turn next;
        synchronized (this) {
            do next = waiting.poll();
            while (next != null && next.over().isDone());
            if (next == null) free++;
        }
        if (next != null) begin(next);
    }
}
