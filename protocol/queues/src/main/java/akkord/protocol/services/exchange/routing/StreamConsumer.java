package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.UserIds;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.time.Stages;
import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a plain topic from the node's shared reader, for a door that expects a queue's consumer. Any thread; its state is on one executor. */
final class StreamConsumer implements Subscription {
    private static final long DELIVERY_BYTES_MAX = 128 << 10;

    /** Bounds the heap of a consumer that has no prefetch and never acknowledges. */
    private static final int HELD_MAX = 10_000;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** A pull looks again after this time, because records that no reader gets, such as markers, wake no subscriber. */
    private static final Duration PULL_INTERVAL = Duration.ofMillis(20);

    private record Place(TopicIdPartition partition, EpochOffset at, int failures) {}

    private final ExchangeContext context;
    private final TopicImage topic;
    private final DeliveryListener listener;
    private final Consumer<StreamConsumer> onClosed;
    private final Executor serial;
    private final Map<Long, Place> held = new HashMap<>();

    /** The messages to read again, by id. */
    private final NavigableMap<Long, Place> returned = new TreeMap<>();

    /** The held messages that the door has dropped to free memory. They are read again before any other. */
    private final NavigableSet<Long> dropped = new TreeSet<>();

    /** Counts the last delivery until the door has written it. */
    private @Nullable MemoryAccount memory;

    private long deliveries;
    private @Nullable Subscriber subscriber;
    private int prefetch;
    private long lastId;

    /** Completes when the door has got the last delivery. A pull must not overtake it. */
    private CompletionStage<?> handedOver = completedFuture(null);

    private boolean isDelivering;
    private boolean isWoken;
    private boolean isClosed;

    StreamConsumer(
            ExchangeContext context,
            TopicImage topic,
            int prefetch,
            DeliveryListener listener,
            Consumer<StreamConsumer> onClosed) {
        this.context = context;
        this.topic = topic;
        this.prefetch = prefetch;
        this.listener = listener;
        this.onClosed = onClosed;
        serial = MoreExecutors.newSequentialExecutor(context.executor());
    }

    CompletionStage<StreamConsumer> start(StreamStart start) {
        return context.node().get().sharedReader().stream(
                        context.ownClient().get().login(),
                        topic.name(),
                        FilterSyntax.AMQP,
                        FilterSyntax.AMQP.many(),
                        start,
                        () -> serial.execute(this::deliver))
                .whenCompleteAsync(
                        (opened, failure) -> {
                            subscriber = opened;
                            if (failure != null) end();
                            checkTopic();
                        },
                        serial)
                .thenApply(opened -> this);
    }

    @Override
    public CompletionStage<Void> settle(List<Long> ids, Outcome outcome) {
        return CompletableFuture.runAsync(
                () -> {
                    for (long id : ids) {
                        Place place = held.remove(id);
                        if (place != null && outcome == Outcome.RELEASE) returned.put(id, place);
                        if (place != null && outcome == Outcome.REQUEUE)
                            returned.put(id, new Place(place.partition, place.at, place.failures + 1));
                    }
                    deliver();
                },
                serial);
    }

    @Override
    public CompletionStage<Void> prefetch(int next) {
        return CompletableFuture.runAsync(
                        () -> {
                            prefetch = next;
                            deliver();
                        },
                        serial)
                .thenComposeAsync(set -> handedOver.handle((done, failure) -> null), serial);
    }

    @Override
    public CompletionStage<Optional<QueueDelivery>> pull() {
        return completedFuture(this)
                .thenComposeAsync(same -> subscriber().end(), serial)
                .thenComposeAsync(this::pullBelow, serial);
    }

    @Override
    public CompletionStage<Void> close() {
        return CompletableFuture.runAsync(this::end, serial);
    }

    @Override
    public CompletionStage<Void> closeAndRelease() {
        return close();
    }

    void cancel(Throwable reason) {
        serial.execute(() -> {
            if (!isClosed) listener.cancelled(reason);
            end();
        });
    }

    private CompletionStage<Optional<QueueDelivery>> pullBelow(Map<TopicIdPartition, EpochOffset> end) {
        return take(1).thenComposeAsync(
                        taken -> !taken.isEmpty()
                                        || isClosed
                                        || (returned.isEmpty()
                                                && subscriber().unreached(end).isEmpty())
                                ? completedFuture(taken.stream().findFirst())
                                : Stages.after(PULL_INTERVAL, serial).thenComposeAsync(later -> pullBelow(end), serial),
                        serial);
    }

    private void deliver() {
        isWoken = isDelivering;
        int room = Math.min(prefetch, HELD_MAX) - held.size();
        dropped.retainAll(held.keySet());
        if (isDelivering || isClosed || subscriber == null || (room <= 0 && dropped.isEmpty())) return;
        isDelivering = true;
        CompletionStage<CompletionStage<Boolean>> handed =
                (dropped.isEmpty() ? take(room) : readDropped()).thenComposeAsync(this::handOver, serial);
        handedOver = handed;
        handed.thenCompose(written -> written)
                .whenCompleteAsync(
                        (wasEmpty, failure) -> {
                            isDelivering = false;
                            if (failure != null) cancel(Stages.cause(failure));
                            else if (!wasEmpty || isWoken || !dropped.isEmpty()) deliver();
                        },
                        serial);
    }

    /** The inner stage completes when the door has written the messages, and tells whether there were none. It does not keep them alive. */
    private CompletionStage<CompletionStage<Boolean>> handOver(List<QueueDelivery> messages) {
        if (messages.isEmpty() || isClosed) return completedFuture(completedFuture(true));
        long bytes = messages.stream()
                .mapToLong(each -> each.message().record().heapBytes())
                .sum();
        long number = ++deliveries;
        MemoryAccount account =
                context.memory().openDroppable(Pool.QUEUE_MESSAGES, () -> serial.execute(() -> takeBack(number)));
        memory = account;
        return account.reserve(bytes)
                .thenApplyAsync(
                        reserved -> {
                            if (isClosed) return completedFuture(true);
                            account.awaitClient();
                            return listener.deliver(this, messages).thenApply(written -> {
                                account.close();
                                return false;
                            });
                        },
                        serial);
    }

    /** Frees the memory of a delivery whose client does not read, unless it has been written meanwhile. */
    private void takeBack(long delivery) {
        if (delivery != deliveries || !isDelivering || isClosed) return;
        if (!listener.takeBack(ids -> serial.execute(() -> dropped.addAll(ids)))) cancel(MemoryAccount.refusal());
    }

    /** The door may have written a part of a dropped message, so a deleted record ends the consumer. */
    private CompletionStage<List<QueueDelivery>> readDropped() {
        long id = Objects.requireNonNull(dropped.pollFirst());
        Place place = Objects.requireNonNull(held.get(id));
        return subscriber()
                .read(place.partition, place.at)
                .thenApplyAsync(
                        record -> {
                            if (record == null)
                                throw new RefusedException(
                                        ErrorCode.OFFSET_NOT_AVAILABLE,
                                        "a held message was deleted from topic " + topic.name());
                            return held.containsKey(id) ? List.of(hold(id, place, record)) : List.of();
                        },
                        serial);
    }

    private CompletableFuture<List<QueueDelivery>> take(int countMax) {
        Map.Entry<Long, Place> again = returned.pollFirstEntry();
        if (again != null) {
            Place place = again.getValue();
            return subscriber()
                    .read(place.partition, place.at)
                    .toCompletableFuture()
                    .thenComposeAsync(
                            record -> record == null
                                    ? take(countMax)
                                    : completedFuture(List.of(hold(again.getKey(), place, record))),
                            serial);
        }
        List<QueueDelivery> taken = new ArrayList<>();
        for (long bytes = 0; taken.size() < countMax && bytes < DELIVERY_BYTES_MAX; ) {
            Match match = subscriber().poll();
            if (match == null) break;
            LogRecord record = match.record().record();
            taken.add(hold(
                    ++lastId,
                    new Place(match.record().partition(), match.record().position(), 0),
                    record));
            bytes += record.heapBytes();
        }
        return completedFuture(taken);
    }

    /** AMQP 0-9-1 gets the offset as a header, and 1.0 also as an annotation. */
    private QueueDelivery hold(long id, Place place, LogRecord record) {
        held.put(id, place);
        List<RecordHeader> stored =
                new ArrayList<>(record.withoutHeader(CopyId.HEADER_NAME).headers());
        UserIds.markUnchecked(stored);
        MessageFields fields = MessageFields.of(stored);
        Map<String, @Nullable Object> headers = new LinkedHashMap<>(fields.headers());
        Map<String, @Nullable Object> annotations = new LinkedHashMap<>(fields.annotations());
        headers.put(StreamStart.ARGUMENT, place.at.offset());
        headers.put("akkord-partition", place.partition.partition());
        annotations.put(StreamStart.ARGUMENT, place.at.offset());
        QueueMessage message = new QueueMessage(
                record.key(),
                record.valueOrEmpty(),
                new MessageFields(fields.properties(), headers, annotations).toRecord());
        return new QueueDelivery(id, record.timestampMillis(), place.failures > 0, place.failures, message);
    }

    private void checkTopic() {
        if (isClosed) return;
        if (context.metadata().image().topic(topic.id()).isEmpty())
            cancel(new RefusedException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "topic " + topic.name() + " was deleted"));
        deliver();
        context.after(CHECK_INTERVAL).thenRunAsync(this::checkTopic, serial);
    }

    private void end() {
        isClosed = true;
        if (subscriber != null) subscriber.close();
        if (memory != null) memory.close();
        onClosed.accept(this);
    }

    private Subscriber subscriber() {
        return Objects.requireNonNull(subscriber);
    }
}
