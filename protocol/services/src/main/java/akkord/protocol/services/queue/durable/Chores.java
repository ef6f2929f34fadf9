package akkord.protocol.services.queue.durable;

import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.keeper.KeeperChores;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.services.queue.QueueDelivery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Copies dead letters and deletes unused queues, for the keepers on this node. */
record Chores(DurableContext context, QueueCatalog catalog, MessageReader reader, LetterWriter letters)
        implements KeeperChores {

    @Override
    public CompletionStage<Copy> copyDeadLetters(TopicId id, DeathReason reason, List<Span> offsets) {
        StoredQueue queue = context.metadata()
                .image()
                .topic(id)
                .flatMap(StoredQueue::of)
                .orElseThrow(() -> StoredQueue.missing(id.toString()));
        if (queue.options().deadLetterExchange() == null)
            catalog.require(queue.options().deadLetterQueue());
        List<Offer> wanted = new ArrayList<>();
        Span.forEach(offsets, offset -> wanted.add(new Offer(offset, 1, 0)));
        MemoryAccount memory = context.memory().open(Pool.QUEUE_MESSAGES);
        return reader.read(queue, wanted, memory)
                .thenCompose(read -> write(read, wanted, queue, reason))
                .whenComplete((copied, failure) -> memory.close());
    }

    @Override
    public CompletionStage<?> delete(TopicId queue) {
        return catalog.delete(queue);
    }

    /** Each letter is a call of its own, so that those that fit a short queue are written, and a refused one fails no other. */
    private CompletionStage<Copy> write(
            MessageReader.Read read, List<Offer> wanted, StoredQueue queue, DeathReason reason) {
        Map<Long, CompletableFuture<@Nullable Throwable>> failures = new LinkedHashMap<>();
        for (Offer offer : wanted.subList(0, read.covered())) {
            QueueDelivery dead = read.messages().get(offer.first());
            CompletionStage<?> letter = dead == null
                    ? CompletableFuture.completedFuture(null)
                    : letters.write(queue, dead.message(), reason);
            failures.put(
                    offer.first(),
                    letter.<@Nullable Throwable>handle((written, failure) -> failure)
                            .toCompletableFuture());
        }
        return CompletableFuture.allOf(failures.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> result(failures));
    }

    private static Copy result(Map<Long, CompletableFuture<@Nullable Throwable>> failures) {
        List<Span> copied = new ArrayList<>();
        List<Span> refused = new ArrayList<>();
        Throwable firstFailure = null;
        for (var letter : failures.entrySet()) {
            Throwable failure = letter.getValue().join();
            if (failure == null) Span.append(copied, letter.getKey());
            else if (QueueWriter.isCausedByMessage(failure)) Span.append(refused, letter.getKey());
            if (firstFailure == null) firstFailure = failure;
        }
        return new Copy(copied, refused, firstFailure);
    }
}
