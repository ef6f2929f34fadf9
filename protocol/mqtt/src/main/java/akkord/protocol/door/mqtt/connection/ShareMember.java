package akkord.protocol.door.mqtt.connection;

import akkord.protocol.door.mqtt.cluster.ShareQueues;
import akkord.protocol.door.mqtt.session.Subscribing.SharedDelivery;
import akkord.protocol.queue.Outcome;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One connection as a consumer of a shared subscription's queue. It keeps trying while the queue does not exist or is unavailable. */
final class ShareMember implements DeliveryListener {

    private static final int BACKOFF_FACTOR_MAX = 16;

    private final ConnectionLoop loop;
    private final Queues queues;
    private final String filter;
    private final int prefetch;
    private final long retryMillis;
    private final Queue<SharedDelivery> waiting = new ArrayDeque<>(0);

    /** Completed when the session has taken all of {@link #waiting}. */
    private CompletableFuture<Void> taken = CompletableFuture.completedFuture(null);

    private @Nullable Subscription subscription;
    private int backoffFactor = 1;
    private int unacknowledged;
    private boolean isLeaving;

    ShareMember(ConnectionLoop loop, Queues queues, String filter, int prefetch, long retryMillis) {
        this.loop = loop;
        this.queues = queues;
        this.filter = filter;
        this.prefetch = prefetch;
        this.retryMillis = retryMillis;
    }

    void join() {
        if (isLeaving) return;
        queues.consume(ShareQueues.name(filter), ConsumeOptions.prefetch(prefetch), this)
                .whenCompleteAsync(
                        (consumer, failure) -> {
                            if (failure != null) joinLater();
                            else if (isLeaving) consumer.close();
                            else {
                                subscription = consumer;
                                backoffFactor = 1;
                            }
                        },
                        loop);
    }

    @Nullable
    SharedDelivery poll() {
        SharedDelivery next = waiting.poll();
        if (next != null) unacknowledged++;
        if (waiting.isEmpty()) taken.complete(null);
        return next;
    }

    /** Takes no more messages. Those that were sent stay held until the client acknowledges them or its connection ends. */
    void leave() {
        isLeaving = true;
        waiting.clear();
        if (subscription != null) subscription.prefetch(0);
        taken.complete(null);
        closeIfDone();
    }

    /** Gives all held messages back to the queue. */
    void abandon() {
        leave();
        if (subscription != null) subscription.close();
    }

    @Override
    public CompletionStage<?> deliver(Subscription from, List<QueueDelivery> deliveries) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        loop.execute(() -> {
            if (isLeaving) {
                all.complete(null);
                return;
            }
            taken = all;
            for (QueueDelivery each : deliveries) {
                long id = each.id();
                waiting.add(new SharedDelivery(
                        filter, ShareQueues.message(each.message()), false, () -> acknowledge(from, id)));
            }
            loop.wake();
        });
        return all;
    }

    @Override
    public void cancelled(Throwable reason) {
        loop.execute(() -> {
            subscription = null;
            waiting.clear();
            taken.complete(null);
            joinLater();
        });
    }

    /** If the acknowledgement is lost, the message is delivered again, which QoS 1 allows. */
    private void acknowledge(Subscription from, long id) {
        from.settle(List.of(id), Outcome.ACK);
        unacknowledged--;
        closeIfDone();
    }

    private void closeIfDone() {
        if (isLeaving && unacknowledged == 0 && subscription != null) subscription.close();
    }

    private void joinLater() {
        loop.after(retryMillis * backoffFactor, this::join);
        backoffFactor = Math.min(BACKOFF_FACTOR_MAX, 2 * backoffFactor);
    }
}
