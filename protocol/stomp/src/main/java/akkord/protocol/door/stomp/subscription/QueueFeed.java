package akkord.protocol.door.stomp.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The messages of a durable or temporary queue. */
final class QueueFeed implements Feed {

    private final Queues queues;
    private final CompletionStage<QueueInfo> queue;
    private final String destination;
    private final int prefetch;
    private final Executor eventLoop;
    private final Queue<QueueDelivery> waiting = new ArrayDeque<>(0);
    /** Completes when the last batch has been polled, which makes the queue deliver the next. */
    private CompletableFuture<Void> taken = completedFuture(null);

    private @Nullable Subscription consumer;
    private boolean isClosed;

    /** @param queue completes when the queue exists */
    QueueFeed(Queues queues, CompletionStage<QueueInfo> queue, String destination, int prefetch, Executor eventLoop) {
        this.queues = queues;
        this.queue = queue;
        this.destination = destination;
        this.prefetch = prefetch;
        this.eventLoop = eventLoop;
    }

    @Override
    public CompletionStage<?> start(Listener listener) {
        return queue.thenCompose(found ->
                        queues.consume(found.name(), ConsumeOptions.prefetch(prefetch), new Deliveries(listener)))
                .thenAcceptAsync(
                        started -> {
                            consumer = started;
                            if (isClosed) started.close();
                        },
                        eventLoop);
    }

    @Override
    public @Nullable Message poll() {
        QueueDelivery next = waiting.poll();
        if (next == null) return null;
        if (waiting.isEmpty()) taken.complete(null);
        return new Message(
                destination,
                new Position(0, next.id()),
                next.timestampMillis(),
                next.redelivered(),
                next.failures(),
                next.message().key(),
                next.message().headers(),
                next.message().body());
    }

    @Override
    public CompletionStage<?> settle(List<Position> positions, Outcome outcome) {
        List<Long> ids = new ArrayList<>(positions.size());
        for (Position position : positions) ids.add(position.offset());
        return Objects.requireNonNull(consumer).settle(ids, outcome);
    }

    void settleIn(Transaction work, List<Position> positions, Outcome outcome) {
        work.settle(
                Objects.requireNonNull(consumer),
                positions.stream().map(Position::offset).toList(),
                outcome);
    }

    /** Messages that the client has never seen are released, so that they do not count towards the delivery limit. */
    @Override
    public CompletionStage<?> close() {
        isClosed = true;
        List<Long> unseen = waiting.stream().map(QueueDelivery::id).toList();
        waiting.clear();
        CompletionStage<?> closed = completedFuture(null);
        if (consumer != null) {
            if (!unseen.isEmpty()) {
                consumer.prefetch(0);
                consumer.settle(unseen, Outcome.RELEASE);
            }
            closed = consumer.close();
        }
        taken.complete(null);
        return closed;
    }

    private final class Deliveries implements DeliveryListener {

        private final Listener listener;

        Deliveries(Listener listener) {
            this.listener = listener;
        }

        @Override
        public CompletionStage<?> deliver(Subscription from, List<QueueDelivery> deliveries) {
            CompletableFuture<Void> polled = new CompletableFuture<>();
            eventLoop.execute(() -> {
                if (isClosed || deliveries.isEmpty()) {
                    polled.complete(null);
                    return;
                }
                taken = polled;
                waiting.addAll(deliveries);
                listener.onAvailable();
            });
            return polled;
        }

        @Override
        public void cancelled(Throwable reason) {
            eventLoop.execute(() -> {
                if (!isClosed) listener.onFailed(reason);
            });
        }
    }
}
