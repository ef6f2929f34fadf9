package akkord.protocol.services.exchange.routing;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.queue.QueueMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the copies of one publisher's messages in their order. A queue counts its copy in the memory budget, and refuses it if it does
 * not fit. So the copies of messages with several destinations take at most half of the free memory, and the next ones wait until
 * earlier ones are stored. The publisher counts the messages that wait. Any thread.
 */
final class CopyPacer {

    /** Writes a message to one destination. */
    interface Copy {
        CompletableFuture<Routed> start();
    }

    private static final class Message {
        final QueueMessage content;
        final Supplier<List<Copy>> route;
        final List<CompletableFuture<Routed>> started = new ArrayList<>(1);
        final CompletableFuture<List<CompletableFuture<Routed>>> allStarted = new CompletableFuture<>();

        @Nullable
        List<Copy> copies;

        Message(QueueMessage content, Supplier<List<Copy>> route) {
            this.content = content;
            this.route = route;
        }

        long copyBytes() {
            return 2 * content.record().heapBytes();
        }
    }

    private final MemoryBudget memory;

    // Guarded by this.
    private final Deque<Message> waiting = new ArrayDeque<>(1);
    private long inFlightBytes;
    private boolean isStarting;

    CopyPacer(MemoryBudget memory) {
        this.memory = memory;
    }

    /**
     * @param route called when the message has its turn, so that a waiting message holds no list of destinations
     * @return the results of the copies, once all have started
     */
    CompletionStage<List<CompletableFuture<Routed>>> add(QueueMessage message, Supplier<List<Copy>> route) {
        Message added = new Message(message, route);
        synchronized (this) {
            waiting.add(added);
        }
        startCopies();
        return added.allStarted;
    }

    private void startCopies() {
        synchronized (this) {
            if (isStarting) return;
            isStarting = true;
        }
        for (Message next = nextWithRoom(); next != null; next = nextWithRoom()) {
            try {
                if (startCopy(next)) removeFirst().allStarted.complete(next.started);
            } catch (RuntimeException failure) {
                removeFirst().allStarted.completeExceptionally(failure);
            }
        }
    }

    private synchronized @Nullable Message nextWithRoom() {
        Message next = waiting.peek();
        isStarting = next != null
                && (inFlightBytes == 0 || inFlightBytes + 2 * next.copyBytes() <= memory.available(Pool.IN_FLIGHT));
        return isStarting ? next : null;
    }

    private synchronized Message removeFirst() {
        return waiting.remove();
    }

    /** True if the message has no further copy. */
    private boolean startCopy(Message message) {
        if (message.copies == null) message.copies = message.route.get();
        List<Copy> copies = message.copies;
        if (copies.isEmpty()) return true;
        CompletableFuture<Routed> result = copies.get(message.started.size()).start();
        message.started.add(result);
        if (copies.size() > 1) countUntilDone(message.copyBytes(), result);
        return message.started.size() == copies.size();
    }

    private void countUntilDone(long bytes, CompletableFuture<Routed> result) {
        count(bytes);
        result.whenComplete((routed, failure) -> {
            count(-bytes);
            startCopies();
        });
    }

    private synchronized void count(long bytes) {
        inFlightBytes += bytes;
    }
}
