package akkord.protocol.services.queue.durable;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.QueueChange;
import akkord.protocol.queue.keeper.KeeperChores;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.ExchangeAccess;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The durable queues as one node serves them. Any thread. */
public final class DurableQueues {

    /** How long a stopping node waits for its consumers to hand back their messages. */
    private static final long LEAVE_MILLIS = 2_000;

    final DurableContext context;
    final QueueCatalog catalog;
    final MessageReader reader;
    final KeeperCalls keepers;
    final QueueWriter writer;
    final LetterWriter letters;
    final BiConsumer<QueueInfo, QueueMessage> refused;
    private final Commits commits;
    private final LedQueues led;
    private final Set<DurableSubscription> subscriptions = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isFollowing = new AtomicBoolean();

    /** @param refused takes the messages that a full queue refuses and makes dead letters of */
    public DurableQueues(
            DurableContext context, Supplier<ExchangeAccess> exchanges, BiConsumer<QueueInfo, QueueMessage> refused) {
        this.refused = refused;
        this.context = context;
        catalog = new QueueCatalog(context);
        PageCache pages = new PageCache(context.settings().cacheBytes());
        reader = new MessageReader(context, pages);
        keepers = new KeeperCalls(context, reader);
        writer = new QueueWriter(context, keepers);
        letters = new LetterWriter(catalog, writer, exchanges);
        commits = new Commits(context, catalog, keepers, writer);
        led = new LedQueues(context, catalog, pages);
    }

    /** One connection's access, without any check of rights. */
    public Queues open() {
        return new DurableSession(this);
    }

    /** Changes a queue's own options. Checks no rights. */
    public CompletionStage<QueueInfo> alter(String name, QueueChange change) {
        return catalog.alter(name, change).thenApply(StoredQueue::info);
    }

    public KeeperChores chores() {
        return new Chores(context, catalog, keepers, reader, letters, commits);
    }

    /** Stores the messages and applies the settlements, all or none. Checks no rights. */
    public CompletionStage<Void> commit(CommitWork work) {
        return completedFuture(work).thenCompose(commits::commit);
    }

    /** Called after every change of the metadata. Does not block, and handles changes that come quickly together. */
    public void imageChanged() {
        if (isFollowing.compareAndSet(false, true)) context.executor().execute(this::follow);
    }

    /** Cancels the remaining consumers, so that others get their messages without waiting for the leases to end. */
    public CompletionStage<?> stop() {
        led.stop();
        RefusedException stops =
                new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, "this node stops: use another one");
        subscriptions.forEach(each -> each.cancel(stops));
        return CompletableFuture.allOf(subscriptions.stream()
                        .map(each -> each.ended().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, LEAVE_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> subscriptions.forEach(each -> each.abandon(stops)));
    }

    DurableSubscription subscription(StoredQueue queue, ConsumeOptions options, DeliveryListener listener) {
        DurableSubscription subscription = new DurableSubscription(this, queue, options, listener);
        subscriptions.add(subscription);
        subscription.ended().thenRun(() -> subscriptions.remove(subscription));
        return subscription;
    }

    private synchronized void follow() {
        isFollowing.set(false);
        MetadataImage image = context.metadata().image();
        catalog.forgetOutdated(image);
        led.follow(image);
    }
}
