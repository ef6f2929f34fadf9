package akkord.protocol.door.stomp.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.stomp.destination.Declarations;
import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.net.PacedWrites;
import akkord.protocol.queue.Outcome;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.PartitionLanes;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.services.space.SpaceRecords;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The records of a topic or of the space, from the node's shared reader. Unacknowledged messages are not kept in memory: a requeued one is read from
 * the log again, ahead of newer ones.
 */
final class TopicFeed implements Feed {

    /** A record's message for all subscriptions whose destinations begin alike. */
    private record Shared(String prefix, Message message) {}

    private final SubscriptionContext context;
    private final Destination.InTopic destination;
    private final Client client;
    private final @Nullable String offset;
    private final boolean isInSpace;
    private final Executor eventLoop;
    private final TopicBodies bodies;
    private final Queue<Position> requeued = new ArrayDeque<>(0);
    private @Nullable Listener listener;
    private @Nullable Subscriber subscriber;
    /** The record at the head of {@link #requeued}, once it has been read. */
    private @Nullable LogRecord reread;

    private boolean isRereading;
    private boolean isClosed;

    /** @param offset a {@link StreamStart}; null for the end */
    TopicFeed(SubscriptionContext context, Destination.InTopic destination, @Nullable String offset) {
        this.offset = offset;
        isInSpace = context.declarations().host().isInSpace(destination);
        this.context = context;
        this.destination = destination;
        client = context.declarations().client();
        eventLoop = context.connection().executor();
        bodies = new TopicBodies(context);
    }

    boolean isInSpace() {
        return isInSpace;
    }

    @Override
    public CompletionStage<?> start(Listener started) {
        listener = started;
        return subscribe(() -> eventLoop.execute(started::onAvailable))
                .thenAcceptAsync(
                        subscribed -> {
                            subscriber = subscribed;
                            if (isClosed) subscribed.close();
                        },
                        eventLoop);
    }

    @Override
    public @Nullable Message poll() {
        if (!requeued.isEmpty()) return pollRequeued();
        Match match = Objects.requireNonNull(subscriber).poll();
        if (match == null) return null;
        SharedRecord shared = match.record();
        String prefix = destination instanceof Destination.Routed routed ? routed.prefix() : "";
        Shared known = shared.decoded(Shared.class, first -> new Shared(prefix, message(first)));
        return begin(known.prefix.equals(prefix) ? known.message : message(shared), shared.record());
    }

    private Message message(SharedRecord shared) {
        TopicIdPartition partition = PartitionLanes.partition(shared.partition());
        return message(
                new Position(
                        partition.partition(),
                        shared.offset(),
                        partition.topic(),
                        shared.record().leaderEpoch()),
                shared.record(),
                false);
    }

    /**
     * A routed destination's topic is created now, since an exchange copies its messages only to a topic that exists. If the client may not
     * create it, the reader waits for it.
     */
    private CompletionStage<Subscriber> subscribe(Runnable onReady) {
        Declarations declarations = context.declarations();
        if (isInSpace) return declarations.host().space().subscribe(client.login(), destination.filter(), onReady);
        return declarations
                .topic(destination)
                .exceptionallyCompose(failure ->
                        destination instanceof Destination.Log ? failedFuture(failure) : completedFuture(null))
                .thenCompose(found -> offset == null
                        ? context.reader()
                                .subscribe(
                                        client.login(),
                                        destination.topic(),
                                        FilterSyntax.AMQP,
                                        destination.filter(),
                                        onReady)
                        : context.reader().stream(
                                client.login(),
                                destination.topic(),
                                FilterSyntax.AMQP,
                                FilterSyntax.AMQP.many(),
                                StreamStart.of(offset),
                                onReady));
    }

    private Message begin(Message message, LogRecord record) {
        // The reader must not keep the message, whose body may be dropped.
        Position position = message.position();
        bodies.begin(record, () -> read(position));
        return message;
    }

    private Message message(Position position, LogRecord record, boolean redelivered) {
        LogRecord shown =
                isInSpace ? SpaceRecords.asMessage(SpaceRecords.swapSeparators(record.keyText()), record) : record;
        return Message.of(destination, position, shown, redelivered, 0);
    }

    private CompletionStage<List<LogRecord>> read(Position position) {
        if (!isInSpace)
            return bodies.read(new TopicPartition(destination.topic(), position.partition()), position.offset(), 1);
        // A rule may give the client this record without any right to its topic.
        Subscriber source = Objects.requireNonNull(subscriber);
        TopicIdPartition partition =
                new TopicIdPartition(Objects.requireNonNull(position.topic()), position.partition());
        return bodies.retrying(() -> source.read(partition, new EpochOffset(position.offset(), position.leaderEpoch()))
                .thenApply(record -> record == null ? List.of() : List.of(record)));
    }

    private @Nullable Message pollRequeued() {
        LogRecord record = reread;
        if (record == null) {
            if (!isRereading) reread(requeued.element());
            return null;
        }
        reread = null;
        context.memory().release(record.storedBytes());
        return begin(message(requeued.remove(), record, true), record);
    }

    private void reread(Position position) {
        isRereading = true;
        read(position).whenCompleteAsync((records, failure) -> onReread(position, records, failure), eventLoop);
    }

    /** A record that retention or compaction has removed is skipped. */
    private void onReread(Position position, @Nullable List<LogRecord> records, @Nullable Throwable failure) {
        isRereading = false;
        if (isClosed || listener == null) return;
        if (failure != null && CallFailure.of(failure).code() != Status.Code.OUT_OF_RANGE) {
            listener.onFailed(failure);
            return;
        }
        if (records != null) for (LogRecord record : records) if (record.offset() == position.offset()) reread = record;
        if (reread == null) requeued.remove();
        else context.memory().add(reread.storedBytes());
        listener.onAvailable();
    }

    @Override
    public CompletionStage<?> settle(List<Position> positions, Outcome outcome) {
        if (outcome == Outcome.REQUEUE) requeued.addAll(positions);
        return completedFuture(null);
    }

    @Override
    public CompletionStage<?> close() {
        isClosed = true;
        bodies.close();
        if (subscriber != null) subscriber.close();
        if (reread != null) context.memory().release(reread.storedBytes());
        return completedFuture(null);
    }

    @Override
    public PacedWrites.@Nullable Source pacedBody() {
        return bodies.pacedBody();
    }
}
