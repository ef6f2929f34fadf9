package akkord.protocol.services.queue.durable;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import akkord.protocol.queue.keeper.Offer;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One connection's access to the durable queues. Any thread. */
final class DurableSession implements Queues {

    private static final int DECLARATIONS_MAX = 3;

    private final DurableQueues node;
    private final Set<DurableSubscription> subscriptions = new HashSet<>(0);
    private boolean isClosed;

    DurableSession(DurableQueues node) {
        this.node = node;
    }

    @Override
    public CompletionStage<QueueInfo> declare(String name, QueueOptions options) {
        return declare(name, options, DECLARATIONS_MAX);
    }

    /** A queue that deletes itself confirms the declaration only while it is open. Otherwise its deletion is completed, and it is made anew. */
    private CompletionStage<QueueInfo> declare(String name, QueueOptions options, int attempts) {
        return completedFuture(name)
                .thenCompose(declared -> node.catalog.declare(declared, options))
                .thenCompose(queue -> {
                    if (!queue.deletesItself()) return completedFuture(queue.info());
                    return node.keepers
                            .ask(queue, new KeeperRequest.Touch(), KeeperReply.Done.class)
                            .thenApply(done -> queue.info())
                            .exceptionallyCompose(failure -> attempts > 1
                                            && GrpcStatuses.refusal(failure).code()
                                                    == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                                    ? node.catalog
                                            .delete(queue.id())
                                            .thenCompose(deleted -> declare(name, options, attempts - 1))
                                    : failedFuture(failure));
                });
    }

    @Override
    public CompletionStage<Optional<QueueInfo>> find(String name) {
        return CompletableFuture.completedFuture(node.catalog.find(name).map(StoredQueue::info));
    }

    @Override
    public CompletionStage<QueueDescription> describe(String name) {
        return with(
                name,
                queue -> node.keepers.count(queue).thenApply(counts -> new QueueDescription(queue.info(), counts)));
    }

    @Override
    public CompletionStage<List<QueueInfo>> list() {
        return CompletableFuture.completedFuture(
                node.catalog.all().stream().map(StoredQueue::info).toList());
    }

    @Override
    public CompletionStage<Long> purge(String name) {
        return with(name, queue -> node.keepers
                .catchUp(queue)
                .thenCompose(end -> node.keepers.ask(queue, new KeeperRequest.Purge(end), KeeperReply.Purged.class))
                .thenApply(KeeperReply.Purged::count));
    }

    @Override
    public CompletionStage<Long> delete(String name, Precondition... only) {
        return with(name, queue -> node.keepers.count(queue).thenCompose(counts -> {
            for (Precondition condition : only) check(condition, name, counts);
            return node.catalog.delete(queue.id()).thenApply(deleted -> counts.ready());
        }));
    }

    @Override
    public CompletionStage<Void> publish(String name, List<QueueMessage> messages) {
        return with(name, queue -> {
            messages.forEach(this::check);
            CompletionStage<Void> written = node.writer.append(queue, messages);
            if (!queue.options().passesOverflowOn()) return written;
            return written.exceptionallyCompose(
                    failure -> GrpcStatuses.refusal(failure).condition() == Condition.QUEUE_AT_MAXIMUM_LENGTH
                            ? deadLetter(queue, messages, failure)
                            : failedFuture(failure));
        });
    }

    /**
     * Dead-letters the messages that a full queue has refused. A client learns of the refusal. If the node's own copy was refused, its
     * dead letter counts as the copy, and the source repeats the copy until that is written.
     */
    private CompletionStage<Void> deadLetter(StoredQueue queue, List<QueueMessage> refused, Throwable full) {
        CopyId id = refused.get(0).copyId();
        if (id != null)
            return node.letters
                    .write(queue, refused.get(0), DeathReason.MAXLEN, id.via(queue.name()))
                    .thenRun(() -> {});
        refused.forEach(message -> node.refused.accept(queue.info(), message));
        return failedFuture(full);
    }

    @Override
    public CompletionStage<Subscription> consume(String name, ConsumeOptions options, DeliveryListener listener) {
        return with(
                name,
                queue -> !queue.options().hasPriorities()
                        ? subscribe(queue, options, listener).start()
                        : subscribeAfterCatchUp(queue, options, listener));
    }

    /**
     * A confirmed message that the keeper does not know yet would be overtaken by those of a lower priority. If the keeper cannot catch up,
     * the consumer still gets the messages that it knows.
     */
    private CompletionStage<Subscription> subscribeAfterCatchUp(
            StoredQueue queue, ConsumeOptions options, DeliveryListener listener) {
        return node.keepers
                .catchUp(queue)
                .handle((end, behind) -> subscribe(queue, options, listener))
                .thenCompose(DurableSubscription::start);
    }

    @Override
    public CompletionStage<List<QueueDelivery>> browse(String name, long fromId, int countMax) {
        return with(name, queue -> node.keepers.catchUp(queue).thenCompose(end -> browse(queue, fromId, countMax)));
    }

    @Override
    public void close() {
        List<DurableSubscription> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(subscriptions);
        }
        open.forEach(DurableSubscription::close);
    }

    private CompletionStage<List<QueueDelivery>> browse(StoredQueue queue, long from, int countMax) {
        return node.keepers
                .ask(queue, new KeeperRequest.Browse(from, countMax), KeeperReply.Listed.class)
                .thenCompose(listed -> {
                    List<Offer> wanted = new ArrayList<>();
                    Offer.addSingly(listed.offers(), wanted);
                    if (wanted.isEmpty()) return CompletableFuture.completedFuture(List.of());
                    return node.keepers
                            .retrying(queue, () -> node.reader.readForCaller(queue, wanted))
                            .thenCompose(read -> read.messages().isEmpty()
                                    ? browse(
                                            queue,
                                            wanted.get(read.covered() - 1).first() + 1,
                                            countMax)
                                    : CompletableFuture.completedFuture(read.of(wanted)));
                });
    }

    private synchronized DurableSubscription subscribe(
            StoredQueue queue, ConsumeOptions options, DeliveryListener listener) {
        if (isClosed) throw new RefusedException(ErrorCode.UNKNOWN_MEMBER_ID, "the connection is closed");
        DurableSubscription subscription = node.subscription(queue, options, listener);
        subscriptions.add(subscription);
        subscription.ended().thenRun(() -> forget(subscription));
        return subscription;
    }

    private synchronized void forget(DurableSubscription subscription) {
        subscriptions.remove(subscription);
    }

    private void check(QueueMessage message) {
        node.context.settings().checkSize(message.body().size(), message.sizeInBytes());
        message.checkHeaders();
    }

    private static void check(Precondition condition, String name, QueueCounts counts) {
        long inTheWay = condition == Precondition.UNUSED
                ? counts.consumers()
                : counts.ready() + counts.held() + counts.delayed();
        if (inTheWay > 0)
            throw new RefusedException(
                    condition == Precondition.UNUSED ? Condition.QUEUE_IN_USE : Condition.QUEUE_NOT_EMPTY,
                    "the queue \"" + name + "\" has " + inTheWay
                            + (condition == Precondition.UNUSED ? " consumers" : " messages"));
    }

    /** Runs at once, in the caller's thread, which keeps the order of publishes. */
    private <T> CompletionStage<T> with(String name, Function<StoredQueue, CompletionStage<T>> action) {
        try {
            return action.apply(node.catalog.require(name));
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }
}
