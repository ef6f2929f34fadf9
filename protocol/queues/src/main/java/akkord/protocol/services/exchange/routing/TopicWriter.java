package akkord.protocol.services.exchange.routing;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.Receipt;
import akkord.protocol.services.queue.QueueMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages that exchanges route to plain topics, for all connections of this node. Each topic has one write in progress, which
 * keeps the order; the messages that arrive meanwhile share the next one. Any thread.
 */
final class TopicWriter {

    /** A larger message is a batch of its own, so that a topic's size limit refuses only that message. */
    private static final long BATCH_BYTES_MAX = 128 << 10;

    /** The objects of a waiting message, and of each of its headers. */
    private static final long ELEMENT_BYTES = 200;

    private record Call(PostedRecord record, long bytes, MemoryAccount memory, CompletableFuture<Void> done) {}

    private final ExchangeContext context;

    /** The topics with a write in progress. Guarded by this. */
    private final Map<String, Deque<Call>> waiting = new HashMap<>();

    TopicWriter(ExchangeContext context) {
        this.context = context;
    }

    /** @param partition if empty, the routing key decides */
    CompletionStage<Void> append(String topic, OptionalInt partition, QueueMessage message) {
        long bytes =
                message.sizeInBytes() + ELEMENT_BYTES * (1 + message.headers().size());
        MemoryAccount memory = context.memory().open(Pool.IN_FLIGHT);
        if (!memory.tryReserve(2 * bytes)) return CompletableFuture.failedFuture(MemoryAccount.refusal());
        Call call = new Call(new PostedRecord(partition, message.record()), bytes, memory, new CompletableFuture<>());
        if (enqueue(topic, call))
            context.executor()
                    .execute(() -> writeNext(topic, context.ownClient().get().publisher()));
        return call.done;
    }

    /** True if the topic had no write in progress. */
    private synchronized boolean enqueue(String topic, Call call) {
        boolean isFirst = !waiting.containsKey(topic);
        waiting.computeIfAbsent(topic, first -> new ArrayDeque<>()).add(call);
        return isFirst;
    }

    private synchronized List<Call> takeBatch(String topic) {
        Deque<Call> calls = waiting.getOrDefault(topic, new ArrayDeque<>(0));
        List<Call> batch = new ArrayList<>();
        for (long bytes = 0; !calls.isEmpty(); batch.add(calls.remove())) {
            bytes += calls.element().bytes;
            if (!batch.isEmpty() && bytes > BATCH_BYTES_MAX) break;
        }
        if (batch.isEmpty()) waiting.remove(topic);
        return batch;
    }

    private void writeNext(String topic, Publisher publisher) {
        List<Call> batch = takeBatch(topic);
        if (batch.isEmpty()) publisher.close();
        else write(topic, batch, publisher).thenRunAsync(() -> writeNext(topic, publisher), context.executor());
    }

    /** A batch that is refused for the content of a record is repeated one by one, so that only that record fails. */
    private CompletionStage<?> write(String topic, List<Call> batch, Publisher publisher) {
        return publisher
                .publishReservedToExisting(
                        topic, batch.stream().map(Call::record).toList())
                .handle((receipt, failure) -> {
                    CompletionStage<?> repeated = CompletableFuture.completedFuture(null);
                    for (int index = 0; index < batch.size(); index++) {
                        Call call = batch.get(index);
                        CallFailure why = failure != null
                                ? CallFailure.of(failure)
                                : receipt.entries().get(index) instanceof Receipt.Failed failed ? failed.why() : null;
                        if (why != null && batch.size() > 1 && (why.isTooLarge() || why.is(ErrorCode.INVALID_RECORD)))
                            repeated = repeated.thenCompose(earlier -> write(topic, List.of(call), publisher));
                        else complete(call, why);
                    }
                    return repeated;
                })
                .thenCompose(repeated -> repeated);
    }

    private static void complete(Call call, @Nullable CallFailure failure) {
        call.memory.close();
        if (failure == null) call.done.complete(null);
        else call.done.completeExceptionally(failure);
    }
}
