package akkord.protocol.services.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.queue.Outcome;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Holds a transaction in memory, and at the commit stores its messages before it settles. Any thread. */
final class BufferedTransaction implements Transaction {

    /** The objects of a message, and of each of its headers. */
    private static final long ELEMENT_BYTES = 200;

    /** A commit publishes this much at a time, since the queues count each copy in the memory budget again. */
    private static final long WINDOW_BYTES = 1 << 20;

    private record Publish(String exchange, QueueMessage message, List<String> moreKeys) {

        long heapBytes() {
            return message.sizeInBytes()
                    + ELEMENT_BYTES * (1 + message.headers().size() + moreKeys.size());
        }
    }

    private record Settle(Subscription consumer, List<Long> ids, Outcome outcome) {}

    private final HostSession session;
    private final TopologyCopy topology;
    private final MemoryAccount memory;
    private final long bytesMax;
    private List<Publish> publishes = new ArrayList<>(0);
    private List<Settle> settlements = new ArrayList<>(0);
    private long bytes;

    /** Keeps the commits in order. Never fails. */
    private CompletionStage<?> lastCommit = completedFuture(null);

    /** @param memory shared by the connection's transactions */
    BufferedTransaction(HostSession session, TopologyCopy topology, MemoryAccount memory, long bytesMax) {
        this.session = session;
        this.topology = topology;
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    @Override
    public synchronized void publish(String exchange, QueueMessage message, List<String> moreKeys) {
        if (topology.hasLease()) session.check(exchange, message, moreKeys);
        else session.checkMessage(exchange, message, moreKeys);
        Publish publish = new Publish(exchange, message, List.copyOf(moreKeys));
        long more = publish.heapBytes();
        if (bytes + more > bytesMax)
            throw new RefusedException(
                    ErrorCode.RECORD_LIST_TOO_LARGE,
                    "a transaction holds at most " + bytesMax
                            + " bytes of messages (akkord.exchanges.transaction-size-max)");
        if (!memory.tryReserve(more)) throw MemoryAccount.refusal();
        memory.clientTransferred(more);
        memory.awaitClient();
        bytes += more;
        publishes.add(publish);
    }

    @Override
    public synchronized void settle(Subscription consumer, List<Long> ids, Outcome outcome) {
        settlements.add(new Settle(consumer, List.copyOf(ids), outcome));
    }

    @Override
    public synchronized CompletionStage<List<Routed>> commit() {
        List<Publish> toPublish = publishes;
        List<Settle> toSettle = settlements;
        long held = clear();
        memory.clientTransferred(held);
        CompletionStage<List<Routed>> committed = lastCommit
                .thenCompose(earlier -> topology.whenCurrent(() -> {
                    for (Publish each : toPublish) session.check(each.exchange, each.message, each.moreKeys);
                    return publishRest(toPublish, new ArrayList<>(toPublish.size()));
                }))
                .whenComplete((routed, failure) -> memory.release(held))
                .thenCompose(routed -> settleAll(toSettle).thenApply(settled -> routed));
        lastCommit = committed.handle((routed, failure) -> null);
        return committed;
    }

    @Override
    public synchronized void rollback() {
        memory.release(clear());
    }

    private long clear() {
        long held = bytes;
        publishes = new ArrayList<>(0);
        settlements = new ArrayList<>(0);
        bytes = 0;
        return held;
    }

    /** @param routed the outcomes so far */
    private CompletionStage<List<Routed>> publishRest(List<Publish> all, List<Routed> routed) {
        if (routed.size() == all.size()) return completedFuture(routed);
        List<CompletableFuture<Routed>> window = new ArrayList<>();
        long windowBytes = 0;
        for (int index = routed.size(); index < all.size() && windowBytes < WINDOW_BYTES; index++) {
            Publish next = all.get(index);
            windowBytes += next.heapBytes();
            window.add(
                    session.publish(next.exchange, next.message, next.moreKeys).toCompletableFuture());
        }
        return CompletableFuture.allOf(window.toArray(CompletableFuture[]::new)).thenCompose(done -> {
            window.forEach(each -> routed.add(each.join()));
            return publishRest(all, routed);
        });
    }

    private static CompletionStage<?> settleAll(List<Settle> all) {
        return CompletableFuture.allOf(all.stream()
                .map(each -> each.consumer.settle(each.ids, each.outcome).toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }
}
