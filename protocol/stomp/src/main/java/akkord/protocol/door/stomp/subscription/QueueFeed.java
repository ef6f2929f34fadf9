package akkord.protocol.door.stomp.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryBuffer;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The messages of a durable or temporary queue. */
final class QueueFeed implements Feed {

    private final Queues queues;
    private final CompletionStage<QueueInfo> queue;
    private final Function<@Nullable ByteString, String> destination;
    private final int prefetch;
    private final Executor eventLoop;
    private @Nullable DeliveryBuffer waiting;
    private @Nullable Subscription consumer;
    private boolean isClosed;

    /**
     * @param queue completes when the queue exists
     * @param destination gives the destination of a message with this routing key
     */
    QueueFeed(
            Queues queues,
            CompletionStage<QueueInfo> queue,
            Function<@Nullable ByteString, String> destination,
            int prefetch,
            Executor eventLoop) {
        this.queues = queues;
        this.queue = queue;
        this.destination = destination;
        this.prefetch = prefetch;
        this.eventLoop = eventLoop;
    }

    @Override
    public CompletionStage<?> start(Listener listener) {
        DeliveryBuffer buffer = new DeliveryBuffer(eventLoop, listener::onAvailable, reason -> {
            if (!isClosed) listener.onFailed(reason);
        });
        waiting = buffer;
        return queue.thenCompose(found -> queues.consume(found.name(), ConsumeOptions.prefetch(prefetch), buffer))
                .thenAcceptAsync(
                        started -> {
                            consumer = started;
                            if (isClosed) started.closeAndRelease();
                        },
                        eventLoop);
    }

    @Override
    public @Nullable Message poll() {
        QueueDelivery next = Objects.requireNonNull(waiting).poll();
        if (next == null) return null;
        return new Message(
                destination.apply(next.message().key()),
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
        Subscription started = consumer;
        if (started == null) return completedFuture(null);
        Objects.requireNonNull(waiting).stop(started);
        return started.close();
    }
}
