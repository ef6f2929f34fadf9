package akkord.system.queue;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.exchange.Streams;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A consumer whose deliveries a test takes one by one. */
final class Inbox implements DeliveryListener {

    private static final long PATIENCE_SECONDS = 90;

    final CompletableFuture<Throwable> cancellation = new CompletableFuture<>();
    final Subscription subscription;

    /** Replace it to play a client that does not read its socket. */
    volatile CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    private final BlockingQueue<QueueDelivery> deliveries = new LinkedBlockingQueue<>();

    Inbox(Queues queues, String queue, int prefetch) {
        subscription = await(queues.consume(queue, ConsumeOptions.prefetch(prefetch), this));
    }

    /** Reads a stream from its first record. */
    Inbox(Streams streams, String stream) {
        subscription = await(streams.consume(stream, StreamStart.of("first"), 100, this));
    }

    static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .copy()
                .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    static String body(QueueDelivery delivery) {
        return delivery.message().body().toStringUtf8();
    }

    @Override
    public CompletionStage<?> deliver(Subscription from, List<QueueDelivery> some) {
        deliveries.addAll(some);
        return written;
    }

    @Override
    public void cancelled(Throwable reason) {
        cancellation.complete(reason);
    }

    QueueDelivery next() throws InterruptedException {
        QueueDelivery next = deliveries.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(next).as("the next delivery").isNotNull();
        return next;
    }

    /** Takes the next delivery, and settles it. */
    QueueDelivery next(Outcome outcome) throws InterruptedException {
        QueueDelivery next = next();
        settle(next, outcome);
        return next;
    }

    void settle(QueueDelivery delivery, Outcome outcome) {
        await(subscription.settle(List.of(delivery.id()), outcome));
    }

    /** Acknowledges the next deliveries, and returns their bodies. */
    List<String> accept(int count) throws InterruptedException {
        List<String> bodies = new ArrayList<>();
        CompletionStage<Void> last = CompletableFuture.completedFuture(null);
        while (bodies.size() < count) {
            QueueDelivery next = next();
            bodies.add(body(next));
            last = subscription.settle(List.of(next.id()), Outcome.ACK);
        }
        await(last);
        return bodies;
    }
}
