package akkord.protocol.door.stomp.subscription;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akka.actor.typed.ActorSystem;
import akka.stream.BoundedSourceQueue;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.stomp.destination.Declarations;
import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.memory.SteppedAccount;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.PacedWrites;
import akkord.protocol.queue.Outcome;
import akkord.protocol.services.client.Acknowledgement;
import akkord.protocol.services.client.ShareGroupEvent;
import akkord.protocol.services.client.SubscriptionGroup;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.FilterTrie;
import akkord.protocol.share.AckType;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a durable subscription, which is a share group on the destination's topic. Records with other routing keys are
 * accepted unseen. STOMP has no lock time, so the locks of held records are renewed.
 */
final class DurableFeed implements Feed {

    /** Above it only the positions of waiting records are kept. The group's stream never waits, since it also confirms the renewals. */
    private static final int WAITING_BYTES_MAX = 256 << 10;

    /** A record that waits for the socket. */
    private static final class Waiting {
        final Position position;
        final int deliveries;

        /** Null if it has to be read again. */
        @Nullable
        LogRecord record;

        Waiting(Position position, int deliveries) {
            this.position = position;
            this.deliveries = deliveries;
        }
    }

    private static final Comparator<Position> IN_LOG_ORDER =
            Comparator.comparingInt(Position::partition).thenComparingLong(Position::offset);

    private final ActorSystem<?> system;
    private final Declarations declarations;
    private final Destination.InTopic destination;
    private final FilterTrie<String> keys = new FilterTrie<>(FilterSyntax.AMQP);
    private final SubscriptionGroup group;
    private final Duration startTimeMax;
    private final int prefetch;
    private final DoorConnection connection;
    private final SteppedAccount memory;
    private final TopicBodies bodies;
    private final SharedKillSwitch leave = KillSwitches.shared("durable-subscription");
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private final Set<Position> held = new TreeSet<>(IN_LOG_ORDER);
    private long waitingBytes;
    private boolean isRereading;
    private @Nullable Listener subscription;

    // One list of acknowledgements is in flight at a time, and the next gathers meanwhile.
    private final Map<Position, AckType> gathered = new TreeMap<>(IN_LOG_ORDER);
    private CompletableFuture<Void> gatheredConfirmed = new CompletableFuture<>();
    private @Nullable CompletableFuture<Void> inFlight;
    private @Nullable BoundedSourceQueue<List<Acknowledgement>> requests;

    /** Completes when the member has stopped reading, and has sent its release and its leave. Never fails. */
    private CompletionStage<Void> left = completedFuture(null);

    private @Nullable Future<?> renewal;
    private @Nullable Throwable failure;
    private boolean isClosed;

    DurableFeed(SubscriptionContext context, Destination.InTopic destination, SubscriptionGroup group, int prefetch) {
        this.system = context.system();
        this.declarations = context.declarations();
        this.connection = context.connection();
        this.memory = context.memory();
        this.bodies = new TopicBodies(context);
        this.destination = destination;
        keys.add(destination.filter(), destination.filter());
        this.group = group;
        startTimeMax = context.settings().durableTimeout();
        this.prefetch = prefetch;
    }

    @Override
    public CompletionStage<?> start(Listener listener) {
        subscription = listener;
        return declarations
                .host()
                .withOwners(owners -> owners.claimGroup(group.name(), destination.topic()))
                .thenCompose(claimed -> declarations.topic(destination))
                .thenComposeAsync(topic -> join(topic, listener), connection.executor());
    }

    private CompletionStage<?> join(TopicDescription topic, Listener listener) {
        if (isClosed) return completedFuture(null);
        var source = Source.<List<Acknowledgement>>queue(1).preMaterialize(system);
        requests = source.first();
        CompletableFuture<Void> started = new CompletableFuture<>();
        left = source.second()
                .via(leave.<List<Acknowledgement>>flow())
                .via(declarations
                        .client()
                        .shareGroup(group.name(), List.of(topic.getName()), Optional.of(TopicCalls.LATEST), prefetch))
                .runWith(
                        Sink.foreachAsync(1, event -> completedFuture(event)
                                .thenAcceptAsync(same -> onEvent(event, listener), connection.executor())),
                        system)
                .handleAsync(
                        (done, broken) -> {
                            Throwable reason = broken == null ? unavailable("the node has ended it") : broken;
                            started.completeExceptionally(reason);
                            fail(reason, listener);
                            return null;
                        },
                        connection.executor());
        String late = "the durable subscription has not started in time (akkord.stomp.durable-timeout); try again";
        group.awaitStart(() -> started.isDone() ? 0 : topic.getPartitionsCount(), startTimeMax)
                .whenComplete((hasStarted, failure) -> {
                    if (failure == null && hasStarted) started.complete(null);
                    else
                        started.completeExceptionally(
                                failure != null ? failure : new StompException(Status.Code.UNAVAILABLE, late));
                });
        return started;
    }

    private void onEvent(ShareGroupEvent event, Listener listener) {
        if (event instanceof ShareGroupEvent.Confirmation confirmation) onConfirmed(confirmation, listener);
        else if (event instanceof ShareGroupEvent.Delivery delivery && !isClosed) onDelivered(delivery, listener);
    }

    private void onDelivered(ShareGroupEvent.Delivery delivery, Listener listener) {
        Position position =
                new Position(delivery.partition().partition(), delivery.record().offset());
        if (!keys.matchesAny(delivery.record().keyText())) {
            settle(List.of(position), Outcome.ACK);
            return;
        }
        held.add(position);
        Waiting added = new Waiting(position, delivery.count());
        waiting.add(added);
        keepIfRoom(added, delivery.record());
        long period = Math.max(1, delivery.lockTimeout().toMillis() / 3);
        if (renewal == null)
            renewal =
                    connection.channel().eventLoop().scheduleWithFixedDelay(this::renew, period, period, MILLISECONDS);
        listener.onAvailable();
    }

    @Override
    public @Nullable Message poll() {
        Waiting next = waiting.peek();
        if (next == null) return null;
        LogRecord record = next.record;
        if (record == null) {
            if (!isRereading) reread(next);
            return null;
        }
        waiting.remove();
        memory.release(record.storedBytes());
        waitingBytes -= record.storedBytes();
        bodies.begin(partition(next), record);
        return Message.of(destination, next.position, record, next.deliveries > 1, next.deliveries - 1);
    }

    @Override
    public PacedWrites.@Nullable Source pacedBody() {
        return bodies.pacedBody();
    }

    /** A record that can be written now is kept whatever its size. */
    private void keepIfRoom(Waiting entry, LogRecord record) {
        boolean isNext = entry.equals(waiting.peek()) && connection.channel().isWritable();
        if (!isNext && waitingBytes + record.storedBytes() > WAITING_BYTES_MAX) return;
        entry.record = record;
        memory.add(record.storedBytes());
        waitingBytes += record.storedBytes();
    }

    private void reread(Waiting first) {
        isRereading = true;
        Listener listener = Objects.requireNonNull(subscription);
        bodies.read(partition(first), first.position.offset(), WAITING_BYTES_MAX)
                .whenCompleteAsync(
                        (records, unread) -> {
                            isRereading = false;
                            if (unread != null) fail(unread, listener);
                            else if (!isClosed) {
                                onReread(first, records);
                                listener.onAvailable();
                            }
                        },
                        connection.executor());
    }

    /** A record that retention or compaction has removed is accepted unseen. */
    private void onReread(Waiting first, List<LogRecord> records) {
        Map<Position, LogRecord> read = new HashMap<>();
        for (LogRecord record : records) read.put(new Position(first.position.partition(), record.offset()), record);
        if (!read.containsKey(first.position)) settle(List.of(waiting.remove().position), Outcome.ACK);
        for (Waiting each : waiting) {
            LogRecord record = read.get(each.position);
            if (record != null && each.record == null) keepIfRoom(each, record);
        }
    }

    private TopicPartition partition(Waiting entry) {
        return new TopicPartition(destination.topic(), entry.position.partition());
    }

    @Override
    public CompletionStage<?> settle(List<Position> positions, Outcome outcome) {
        if (failure != null) return failedFuture(failure);
        AckType type =
                switch (outcome) {
                    case ACK -> AckType.ACCEPT;
                    case REQUEUE, RELEASE, SKIP -> AckType.RELEASE;
                    case REJECT -> AckType.REJECT;
                };
        for (Position position : positions) {
            held.remove(position);
            gathered.put(position, type);
        }
        CompletableFuture<Void> confirmed = gatheredConfirmed;
        sendGathered();
        return confirmed;
    }

    private void renew() {
        for (Position position : held) gathered.putIfAbsent(position, AckType.RENEW);
        sendGathered();
    }

    private void sendGathered() {
        if (inFlight != null || gathered.isEmpty() || requests == null) return;
        List<Acknowledgement> acknowledgements = gathered.entrySet().stream()
                .map(each -> new Acknowledgement(
                        new TopicPartition(destination.topic(), each.getKey().partition()),
                        each.getKey().offset(),
                        each.getKey().offset(),
                        each.getValue()))
                .toList();
        gathered.clear();
        inFlight = gatheredConfirmed;
        gatheredConfirmed = new CompletableFuture<>();
        // The offer is refused only if the stream has ended, which fails the list.
        requests.offer(acknowledgements);
    }

    private void onConfirmed(ShareGroupEvent.Confirmation confirmation, Listener listener) {
        if (confirmation.refusal().isPresent()) {
            fail(unavailable(confirmation.refusal().get()), listener);
            return;
        }
        CompletableFuture<Void> confirmed = inFlight;
        inFlight = null;
        sendGathered();
        if (confirmed != null) confirmed.complete(null);
    }

    private void fail(Throwable reason, Listener listener) {
        if (failure != null) return;
        failure = reason;
        if (inFlight != null) inFlight.completeExceptionally(reason);
        gatheredConfirmed.completeExceptionally(reason);
        if (!isClosed) listener.onFailed(reason);
    }

    private StompException unavailable(String why) {
        return new StompException(
                Status.Code.UNAVAILABLE,
                "the durable subscription " + StompException.quoted(group.name()) + " has ended; subscribe again: "
                        + why);
    }

    /** Waits for the member's end, or it could still take the messages that are sent after the receipt, and delay them. */
    @Override
    public CompletionStage<?> close() {
        isClosed = true;
        if (renewal != null) renewal.cancel(false);
        memory.release(waitingBytes);
        waitingBytes = 0;
        waiting.clear();
        bodies.close();
        CompletableFuture<Void> settled =
                !gathered.isEmpty() ? gatheredConfirmed : inFlight != null ? inFlight : completedFuture(null);
        return settled.whenComplete((confirmed, refused) -> leave.shutdown()).thenCompose(confirmed -> left);
    }
}
