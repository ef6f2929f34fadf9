package akkord.protocol.door.amqp.v091.channel;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A channel's subscription to one queue, for a consumer or for {@code basic.get}. It outlives its cancellation until the client has
 * settled its messages. Event loop only, except for the methods of {@link DeliveryListener}.
 */
final class QueueConsumer implements DeliveryListener {

    private static final Logger LOG = LoggerFactory.getLogger(QueueConsumer.class);

    /** Called on the event loop. */
    interface Owner {
        void onMessages(QueueConsumer consumer);

        void onEnded(QueueConsumer consumer, Throwable reason);
    }

    final String queue;
    /** Empty for {@code basic.get}. */
    final String tag;

    final boolean noAck;

    private final Executor eventLoop;
    private final Owner owner;
    private final Deque<QueueDelivery> waiting = new ArrayDeque<>(0);
    /** Completes when the waiting messages are written, which makes the queue deliver the next. */
    private CompletableFuture<Void> written = completedFuture(null);

    private @Nullable Subscription subscription;
    private @Nullable Throwable endReason;
    private List<Long> gathered = new ArrayList<>(0);
    private Outcome gatheredOutcome = Outcome.ACK;
    private CompletionStage<?> returning = ChannelContext.DONE;
    private int unsettled;
    private boolean isCancelled;
    private boolean isRetired;
    private boolean isClosed;

    QueueConsumer(String queue, String tag, boolean noAck, Executor eventLoop, Owner owner) {
        this.queue = queue;
        this.tag = tag;
        this.noAck = noAck;
        this.eventLoop = eventLoop;
        this.owner = owner;
    }

    /** Passes on the events that came before the subscription was known. */
    void start(Subscription started) {
        subscription = started;
        if (endReason != null) owner.onEnded(this, endReason);
        else if (!waiting.isEmpty()) owner.onMessages(this);
    }

    Subscription subscription() {
        return Objects.requireNonNull(subscription);
    }

    @Override
    public CompletionStage<?> deliver(Subscription from, List<QueueDelivery> deliveries) {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        eventLoop.execute(() -> {
            written = taken;
            waiting.addAll(deliveries);
            if (isCancelled || waiting.isEmpty()) releaseWaiting(from);
            else if (subscription != null) owner.onMessages(this);
        });
        return taken;
    }

    @Override
    public void cancelled(Throwable reason) {
        eventLoop.execute(() -> {
            endReason = reason;
            waiting.clear();
            written.complete(null);
            if (subscription != null) owner.onEnded(this, reason);
        });
    }

    /** The next message for the client. The caller settles it in the end, or closes the consumer. */
    @Nullable
    QueueDelivery poll() {
        QueueDelivery next = waiting.poll();
        if (next == null) return null;
        unsettled++;
        if (waiting.isEmpty()) written.complete(null);
        return next;
    }

    void pulled() {
        unsettled++;
    }

    /** Takes effect at the next {@link #sendSettlements}. */
    void settle(long messageId, Outcome outcome) {
        if (outcome != gatheredOutcome) sendSettlements();
        gatheredOutcome = outcome;
        gathered.add(messageId);
        unsettled--;
    }

    /** The messages of a deleted queue need no settlement. Any other ended subscription makes the commit fail. */
    void settleIn(Transaction transaction, long messageId, Outcome outcome) {
        if (!isClosed && (endReason == null || !Failures.isMissing(endReason)))
            transaction.settle(subscription(), List.of(messageId), outcome);
        unsettled--;
    }

    /**
     * A settlement fails only if the subscription has ended, which {@link #cancelled} reports.
     *
     * @return completes when the messages that were not acknowledged are back in their queue; never fails
     */
    CompletionStage<?> sendSettlements() {
        if (gathered.isEmpty()) return returning;
        CompletionStage<?> settled = quietly(subscription().settle(gathered, gatheredOutcome));
        gathered = new ArrayList<>(0);
        if (gatheredOutcome != Outcome.ACK) returning = settled;
        return returning;
    }

    /** Stops the deliveries, and keeps the messages that the client has got. Never fails. */
    CompletionStage<?> cancel() {
        isCancelled = true;
        CompletionStage<?> stopped = quietly(subscription().prefetch(0));
        releaseWaiting(subscription());
        return stopped;
    }

    /** Whether only {@link #close} is left to do. */
    boolean isFinished() {
        return unsettled == 0 && (isCancelled || isRetired);
    }

    /** Lets a subscription for {@code basic.get} finish as soon as it holds no message. */
    void retire() {
        isRetired = true;
    }

    boolean isIdlePuller() {
        return unsettled == 0 && tag.isEmpty();
    }

    /** Requeues the unsettled messages. Never fails. */
    CompletionStage<Void> close() {
        if (!isCancelled && !waiting.isEmpty()) cancel();
        isCancelled = true;
        isClosed = true;
        sendSettlements();
        return quietly(subscription().close());
    }

    /** Messages that the client has never seen do not count towards the delivery limit. */
    private void releaseWaiting(Subscription from) {
        if (!waiting.isEmpty())
            quietly(from.settle(waiting.stream().map(QueueDelivery::id).toList(), Outcome.RELEASE));
        waiting.clear();
        written.complete(null);
    }

    CompletionStage<Void> quietly(CompletionStage<Void> call) {
        return call.exceptionally(failure -> {
            LOG.debug("a call of an ended consumer of {} has failed: {}", queue, failure.toString());
            return null;
        });
    }
}
