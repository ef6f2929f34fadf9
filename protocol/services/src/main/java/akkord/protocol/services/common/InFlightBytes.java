package akkord.protocol.services.common;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the request bytes that the door holds between arrival and response. Requests over the limit wait in a queue;
 * one request is always admitted, however large. Thread-safe.
 */
public final class InFlightBytes {

    private final long bytesMax;
    private final int waitingMax;
    private final Deque<Waiting> line = new ArrayDeque<>();
    private final LongConsumer onHeld;
    private long held;

    private record Waiting(int bytes, CompletableFuture<Void> turn) {}

    /** @param waitingMax how many may wait in line; one more is refused */
    public InFlightBytes(long bytesMax, int waitingMax) {
        this(bytesMax, waitingMax, held -> {});
    }

    /** @param onHeld gets the bytes held after each change, for requests that the port does not count in the memory budget */
    public InFlightBytes(long bytesMax, int waitingMax, LongConsumer onHeld) {
        this.onHeld = onHeld;
        this.bytesMax = bytesMax;
        this.waitingMax = waitingMax;
    }

    /**
     * Completes when the bytes are reserved; release them with {@link #giveBack}. Fails with {@link RefusedException}
     * if the queue is full.
     */
    public CompletionStage<Void> take(int bytes) {
        synchronized (this) {
            if (tryTake(bytes)) return CompletableFuture.completedFuture(null);
            if (line.size() >= waitingMax)
                return CompletableFuture.failedFuture(new RefusedException(
                        ErrorCode.RECORD_LIST_TOO_LARGE,
                        "this node has " + held + " bytes of requests in work and " + line.size()
                                + " more in line: try again later"));
            Waiting waiting = new Waiting(bytes, new CompletableFuture<>());
            line.add(waiting);
            return waiting.turn;
        }
    }

    /** Reserves the bytes if that takes no wait. */
    public synchronized boolean tryTake(int bytes) {
        if (!line.isEmpty() || !fits(bytes)) return false;
        held += bytes;
        onHeld.accept(held);
        return true;
    }

    public void giveBack(long bytes) {
        Deque<Waiting> next = new ArrayDeque<>();
        synchronized (this) {
            held -= bytes;
            while (!line.isEmpty() && fits(line.peek().bytes)) {
                Waiting waiting = line.remove();
                held += waiting.bytes;
                next.add(waiting);
            }
            onHeld.accept(held);
        }
        next.forEach(waiting -> waiting.turn.complete(null));
    }

    /** For one stream. */
    public Share share() {
        return new Share();
    }

    /**
     * One stream's share: at most half of what the others leave, but always one request, however large. A stream with a
     * slow partition thus leaves room for the others. Only one {@code take} may be pending at a time.
     */
    public final class Share {

        private long mine;
        private @Nullable Waiting next;

        /** As {@link InFlightBytes#take}. */
        public CompletionStage<Void> take(int bytes) {
            synchronized (InFlightBytes.this) {
                if (!isWithinHalf(bytes)) {
                    next = new Waiting(bytes, new CompletableFuture<>());
                    return next.turn;
                }
                mine += bytes;
            }
            return InFlightBytes.this.take(bytes).whenComplete((taken, refused) -> {
                if (refused != null) drop(bytes);
            });
        }

        public void giveBack(long bytes) {
            drop(bytes);
            InFlightBytes.this.giveBack(bytes);
            Waiting now;
            synchronized (InFlightBytes.this) {
                now = next;
                if (now == null || !isWithinHalf(now.bytes)) return;
                next = null;
            }
            take(now.bytes).whenComplete((taken, refused) -> {
                if (refused == null) now.turn.complete(null);
                else now.turn.completeExceptionally(refused);
            });
        }

        private void drop(long bytes) {
            synchronized (InFlightBytes.this) {
                mine -= bytes;
            }
        }

        private boolean isWithinHalf(int bytes) {
            return mine == 0 || mine + bytes <= (bytesMax - (held - mine)) / 2;
        }
    }

    /** Bytes held now. */
    public synchronized long held() {
        return held;
    }

    private boolean fits(int bytes) {
        return held == 0 || held + bytes <= bytesMax;
    }
}
