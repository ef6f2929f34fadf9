package akkord.protocol.door.mqtt.connection;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.cluster.ShareQueues;
import akkord.protocol.door.mqtt.session.Subscribing.SharedDelivery;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryBuffer;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.time.Backoff;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One connection as a consumer of a shared subscription's queue. It keeps trying while the queue does not exist or is unavailable. */
final class ShareMember {

    private static final int BACKOFF_FACTOR_MAX = 16;

    private final MetadataCache metadata;
    private final ConnectionLoop loop;
    private final Queues queues;
    private final String filter;
    private final int prefetch;
    private final long retryMillis;
    private @Nullable DeliveryBuffer waiting;

    private @Nullable Subscription subscription;
    private long pauseMillis;
    private int unacknowledged;
    private boolean isLeaving;

    ShareMember(
            MetadataCache metadata, ConnectionLoop loop, Queues queues, String filter, int prefetch, long retryMillis) {
        this.metadata = metadata;
        this.loop = loop;
        this.queues = queues;
        this.filter = filter;
        this.prefetch = prefetch;
        this.retryMillis = retryMillis;
    }

    void join() {
        if (isLeaving) return;
        DeliveryBuffer buffer = new DeliveryBuffer(loop, loop::wake, reason -> cancelled());
        waiting = buffer;
        queues.consume(ShareQueues.name(filter), ConsumeOptions.prefetch(prefetch), buffer)
                .whenCompleteAsync(
                        (consumer, failure) -> {
                            if (failure != null) joinLater();
                            else if (isLeaving || !buffer.equals(waiting)) consumer.closeAndRelease();
                            else {
                                subscription = consumer;
                                pauseMillis = 0;
                                loop.wake();
                            }
                        },
                        loop);
    }

    @Nullable
    SharedDelivery poll() {
        Subscription from = subscription;
        if (from == null || waiting == null) return null;
        QueueDelivery next = waiting.poll();
        if (next == null) return null;
        unacknowledged++;
        long id = next.id();
        if (PacedPayloads.isLarge(next.message().body())) notePlace(next);
        return new SharedDelivery(filter, ShareQueues.message(next.message()), false, () -> acknowledge(from, id));
    }

    /** A durable queue is a topic of one partition, and the id of a message is its offset there. */
    private void notePlace(QueueDelivery delivery) {
        metadata.image().topic(QueueName.topic(ShareQueues.name(filter))).ifPresent(topic -> loop.payloads()
                .note(delivery.message().body(), new TopicIdPartition(topic.id(), 0), delivery.id()));
    }

    /** Takes no more messages. Those that were sent stay held until the client acknowledges them or its connection ends. */
    void leave() {
        isLeaving = true;
        if (subscription != null && waiting != null) waiting.stop(subscription);
        closeIfDone();
    }

    /** Gives all held messages back to the queue. */
    void abandon() {
        leave();
        if (subscription != null) subscription.close();
    }

    private void cancelled() {
        subscription = null;
        if (waiting != null) waiting.stop(requeued -> {});
        waiting = null;
        joinLater();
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
        pauseMillis = new Backoff(retryMillis, retryMillis * BACKOFF_FACTOR_MAX).after(pauseMillis);
        loop.after(pauseMillis, this::join);
    }
}
