package akkord.protocol.door.kafka.connection;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of incomplete requests over all connections of a door. A connection that needs more than is free
 * waits in a queue and is not read. Thread-safe.
 */
final class PartialRequests {

    private final long bytesMax;
    private final AtomicLong held = new AtomicLong();
    private final Queue<Share> waiting = new ConcurrentLinkedQueue<>();

    PartialRequests(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** @param onRoom run on the thread that releases memory, when {@link Share#take} should be retried */
    Share share(Runnable onRoom) {
        return new Share(onRoom);
    }

    /** Whether the head of the queue has waited longer than {@code longerThanNanos}. */
    boolean isWaitedFor(long nowNanos, long longerThanNanos) {
        Share first = waiting.peek();
        return first != null && nowNanos - first.waitsSinceNanos > longerThanNanos;
    }

    private void wakeThoseThatFit() {
        long room = bytesMax - held.get();
        for (Share first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.wanted > room && held.get() != first.held) return;
            if (!waiting.remove(first)) continue;
            room -= first.wanted;
            first.onRoom.run();
        }
    }

    /** One connection's part of it. One thread at a time, except {@link #held} and {@link #isWaiting}. */
    final class Share {

        private final Runnable onRoom;
        private volatile long held;
        private volatile long wanted;
        private volatile long waitsSinceNanos;

        private Share(Runnable onRoom) {
            this.onRoom = onRoom;
        }

        long held() {
            return held;
        }

        /** Whether this connection is queued for memory. */
        boolean isWaiting() {
            return waiting.contains(this);
        }

        /**
         * Reserves more bytes, or joins the queue and returns false. The only holder may exceed the limit, since one
         * request can be larger than it.
         */
        boolean take(int bytes) {
            while (!reserve(bytes)) {
                wanted = bytes;
                waitsSinceNanos = System.nanoTime();
                waiting.add(this);
                // Check again: memory released just before this share was queued did not wake it.
                if (!fits(PartialRequests.this.held.get(), bytes) || !waiting.remove(this)) return false;
            }
            held += bytes;
            return true;
        }

        private boolean reserve(int bytes) {
            AtomicLong all = PartialRequests.this.held;
            long before = all.get();
            while (fits(before, bytes)) {
                if (all.compareAndSet(before, before + bytes)) return true;
                before = all.get();
            }
            return false;
        }

        private boolean fits(long before, int bytes) {
            return before + bytes <= bytesMax || before == held;
        }

        /** Releases all of this connection's memory and leaves the queue. */
        void giveBack() {
            long mine = held;
            boolean waited = waiting.remove(this);
            if (mine == 0 && !waited) return;
            held = 0;
            PartialRequests.this.held.addAndGet(-mine);
            wakeThoseThatFit();
        }
    }
}
