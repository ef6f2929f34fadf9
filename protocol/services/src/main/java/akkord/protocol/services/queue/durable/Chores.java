package akkord.protocol.services.queue.durable;

import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.keeper.KeeperChores;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Copies dead letters and deletes unused queues, for the keepers on this node. */
record Chores(DurableContext context, QueueCatalog catalog, MessageReader reader, QueueWriter writer)
        implements KeeperChores {

    @Override
    public CompletionStage<List<Span>> copyDeadLetters(TopicId id, DeathReason reason, List<Span> offsets) {
        StoredQueue queue = context.metadata()
                .image()
                .topic(id)
                .flatMap(StoredQueue::of)
                .orElseThrow(() -> StoredQueue.missing(id.toString()));
        StoredQueue target = catalog.require(queue.options().deadLetterQueue());
        List<Offer> wanted = new ArrayList<>();
        Span.forEach(offsets, offset -> wanted.add(new Offer(offset, 1, 0)));
        MemoryAccount memory = context.memory().open(Pool.QUEUE_MESSAGES);
        return reader.read(queue, wanted, memory)
                .thenCompose(read -> writer.append(target, letters(read.of(wanted), queue, reason, target))
                        .thenApply(written -> spans(wanted.subList(0, read.covered()))))
                .whenComplete((copied, failure) -> memory.close());
    }

    @Override
    public CompletionStage<?> delete(TopicId queue) {
        return catalog.delete(queue);
    }

    private static List<QueueMessage> letters(
            List<QueueDelivery> dead, StoredQueue queue, DeathReason reason, StoredQueue target) {
        long now = System.currentTimeMillis();
        return dead.stream()
                .map(QueueDelivery::message)
                .flatMap(message -> Deaths.letter(message.headers(), queue.name(), reason, target.name(), now)
                        .map(headers -> new QueueMessage(message.key(), message.body(), headers))
                        .stream())
                .toList();
    }

    private static List<Span> spans(List<Offer> offers) {
        List<Span> spans = new ArrayList<>();
        for (Offer offer : offers) Span.append(spans, offer.first());
        return spans;
    }
}
