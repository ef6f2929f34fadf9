package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.exchange.core.Destination;
import akkord.protocol.services.queue.DelayedMessage;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.services.queue.durable.CommitWork;
import akkord.protocol.services.space.Space;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Holds a transaction in memory, until its commit. Any thread. */
final class BufferedTransaction implements Transaction {

    private static final long ROUTING_KEY_BYTES = 200;

    /** A commit publishes this much at a time, since the queues count each copy in the memory budget again. */
    private static final long WINDOW_BYTES = 1 << 20;

    /**
     * @param queue if set, the message goes to this queue and is not routed
     * @param skips the destinations that get no copy
     */
    private record Publish(
            String exchange,
            @Nullable String queue,
            QueueMessage message,
            List<String> moreKeys,
            Predicate<Endpoint> skips) {

        long heapBytes() {
            return message.record().heapBytes() + ROUTING_KEY_BYTES * moreKeys.size();
        }
    }

    private record Append(String topic, OptionalInt partition, QueueMessage message) {}

    private record Settle(Subscription consumer, List<Long> ids, Outcome outcome) {}

    private final HostSession session;
    private final NodeExchanges broker;
    private final MemoryAccount memory;
    private final long bytesMax;
    private List<Publish> publishes = new ArrayList<>(0);
    private List<Append> appends = new ArrayList<>(0);
    private List<Settle> settlements = new ArrayList<>(0);
    private long bytes;
    private volatile boolean isInDoubt;
    private volatile boolean requiresRoom;

    /** Keeps the commits in order. Never fails. */
    private CompletionStage<?> lastCommit = completedFuture(null);

    /** @param memory shared by the connection's transactions */
    BufferedTransaction(HostSession session, NodeExchanges broker, MemoryAccount memory, long bytesMax) {
        this.session = session;
        this.broker = broker;
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    @Override
    public void publish(String exchange, QueueMessage message, List<String> moreKeys) {
        add(new Publish(exchange, null, message, List.copyOf(moreKeys), to -> false));
    }

    @Override
    public void publishBesideTopic(String exchange, QueueMessage message) {
        add(new Publish(exchange, null, message, List.of(), Endpoint.topic(exchange)::equals));
    }

    @Override
    public void publishToQueue(String queue, QueueMessage message) {
        add(new Publish(Exchange.DEFAULT, queue, message, List.of(), to -> false));
    }

    @Override
    public synchronized void publishToTopic(String topic, OptionalInt partition, QueueMessage message) {
        reserve(message.record().heapBytes());
        appends.add(new Append(topic, partition, message));
    }

    @Override
    public void requireRoom() {
        requiresRoom = true;
    }

    @Override
    public boolean isInDoubt() {
        return isInDoubt;
    }

    private void check(Publish publish, boolean looksUpExchange) {
        if (publish.queue != null) session.checkForQueue(publish.queue, publish.message);
        else if (looksUpExchange) session.check(publish.exchange, publish.message, publish.moreKeys);
        else session.checkMessage(publish.exchange, publish.message, publish.moreKeys);
    }

    private synchronized void add(Publish publish) {
        // Without the rules of the space, the rights are checked at the commit only.
        if (session.isSpace(publish.exchange)
                && !session.lookUp(publish.exchange, publish.message, publish.moreKeys)
                        .isDone()) session.checkContent(publish.message);
        else check(publish, broker.topology.hasLease());
        reserve(publish.heapBytes());
        publishes.add(publish);
    }

    private void reserve(long more) {
        if (bytes + more > bytesMax)
            throw new RefusedException(
                    ErrorCode.RECORD_LIST_TOO_LARGE,
                    "a transaction holds at most " + bytesMax
                            + " bytes of messages (akkord.exchanges.transaction-size-max)");
        if (!memory.tryReserve(more)) throw MemoryAccount.refusal();
        memory.clientTransferred(more);
        memory.awaitClient();
        bytes += more;
    }

    @Override
    public synchronized void settle(Subscription consumer, List<Long> ids, Outcome outcome) {
        settlements.add(new Settle(consumer, List.copyOf(ids), outcome));
    }

    @Override
    public synchronized CompletionStage<List<Routed>> commit() {
        List<Publish> toPublish = publishes;
        List<Append> toAppend = appends;
        List<Settle> toSettle = settlements;
        long held = clear();
        memory.clientTransferred(held);
        CompletionStage<List<Routed>> committed = lastCommit
                .thenCompose(earlier -> {
                    isInDoubt = false;
                    CompletableFuture<?> known = completedFuture(null);
                    for (Publish each : toPublish)
                        known = known.thenCompose(before -> session.lookUp(each.exchange, each.message, each.moreKeys));
                    return known.thenCompose(
                            all -> broker.topology.whenCurrent(() -> new Commit(toPublish, toAppend, toSettle).run()));
                })
                .whenComplete((routed, failure) -> {
                    memory.release(held);
                    if (failure == null) toSettle.forEach(each -> each.consumer.noteSettled(each.ids));
                });
        lastCommit = committed.handle((routed, failure) -> null);
        return committed;
    }

    @Override
    public synchronized void rollback() {
        memory.release(clear());
    }

    private long clear() {
        long held = bytes;
        appends = new ArrayList<>(0);
        publishes = new ArrayList<>(0);
        settlements = new ArrayList<>(0);
        bytes = 0;
        return held;
    }

    /** Splits the transaction into the part that is atomic and the rest, and carries both out. */
    private final class Commit {

        private final List<Publish> publishes;
        private final List<Settle> otherSettlements = new ArrayList<>(0);
        private final CommitWork work = new CommitWork();

        /** For each publish, its destinations in {@link #work}. */
        private final List<Set<Endpoint>> inWork = new ArrayList<>();

        private final Map<String, List<QueueMessage>> temporary = new HashMap<>();
        private final List<Routed> routed = new ArrayList<>();
        private boolean hasDelayed;
        private long appendedBytes;
        private final List<QueueMessage> forSpace = new ArrayList<>(0);
        private final Set<String> spaceTopics = new HashSet<>(0);

        Commit(List<Publish> publishes, List<Append> appends, List<Settle> settlements) {
            this.publishes = publishes;
            if (requiresRoom) work.requireRoom();
            for (Publish each : publishes) check(each, true);
            for (Publish each : publishes) inWork.add(plan(each));
            planAppends(appends);
            for (Settle each : settlements)
                if (!work.settle(each.consumer, each.ids, each.outcome)) otherSettlements.add(each);
        }

        CompletionStage<List<Routed>> run() {
            return planSpace()
                    .thenCompose(planned -> checkRest())
                    .thenCompose(checked ->
                            hasDelayed ? broker.routing.queueOfDelayed(session.name()) : completedFuture(null))
                    .thenCompose(checked -> broker.context.commit().apply(work))
                    .whenComplete((committed, failure) -> isInDoubt = failure == null || work.mayHaveTakenEffect())
                    .thenCompose(committed -> all(spaceTopics.stream()
                            .map(topic -> broker.context.space().get().confirmable(topic))))
                    .thenCompose(committed -> publishRest())
                    .thenCompose(stored ->
                            all(otherSettlements.stream().map(each -> each.consumer.settle(each.ids, each.outcome))))
                    .thenCompose(settled -> appendedBytes == 0
                            ? completedFuture(null)
                            : session.guard().use(QuotaKind.PRODUCER_BYTE_RATE, () -> appendedBytes))
                    .thenApply(paused -> routed);
        }

        private Set<Endpoint> plan(Publish publish) {
            if (publish.queue != null)
                return planQueue(publish.queue, publish.message) ? Set.of(Endpoint.queue(publish.queue)) : Set.of();
            QueueMessage message = MessageRouting.withExchange(publish.message, publish.exchange);
            Set<Endpoint> planned = new HashSet<>(2);
            MessageRouting.Destinations found =
                    broker.routing.destinations(session.name(), publish.exchange, message, publish.moreKeys);
            if (found.passesSpace()) forSpace.add(message);
            for (Destination destination : found.bound()) {
                Endpoint to = destination.endpoint();
                if (publish.skips.test(to)) continue;
                if (to.kind() == Endpoint.Kind.TOPIC) work.publishToTopic(to.name(), message);
                else if (to.kind() == Endpoint.Kind.EXCHANGE) {
                    hasDelayed = true;
                    work.publishToQueue(
                            QueueName.in(session.name(), QueueName.DELAYED),
                            new DelayedMessage(to.name(), publish.moreKeys, message).stored());
                } else if (QueueName.hasHost(to.name()) || !planQueue(QueueName.in(session.name(), to.name()), message))
                    continue;
                planned.add(to);
            }
            return planned;
        }

        /** Chooses all partitions here, so that records with and without a given partition keep their order. */
        private void planAppends(List<Append> appends) {
            Map<String, ToIntFunction<LogRecord>> routers = new HashMap<>();
            for (Append each : appends) {
                LogRecord record = each.message.record();
                session.guard().requireProduce(each.topic, record);
                int partition = each.partition.orElseGet(
                        () -> routers.computeIfAbsent(each.topic, this::router).applyAsInt(record));
                work.publishToPartition(new TopicPartition(each.topic, partition), each.message);
                appendedBytes += record.contentBytes();
            }
        }

        /** The write itself reports a missing topic. */
        private ToIntFunction<LogRecord> router(String topic) {
            return broker.context
                    .metadata()
                    .image()
                    .topic(topic)
                    .map(broker.context.produce()::router)
                    .orElse(record -> 0);
        }

        private CompletionStage<Void> planSpace() {
            if (forSpace.isEmpty()) return completedFuture(null);
            Space space = broker.context.space().get();
            return all(forSpace.stream().map(message -> space.writable(message.record())))
                    .thenRun(() -> forSpace.forEach(message -> {
                        Space.Placed placed = space.place(message.record());
                        spaceTopics.add(placed.partition().topic());
                        work.publishToPartition(placed.partition(), QueueMessage.of(placed.record()));
                    }));
        }

        /** True if the queue is durable. */
        private boolean planQueue(String queue, QueueMessage message) {
            boolean isDurable = broker.queues.isDurable(queue);
            if (isDurable) work.publishToQueue(queue, message);
            else temporary.computeIfAbsent(queue, first -> new ArrayList<>()).add(message);
            return isDurable;
        }

        /** An empty settlement shows that the consumer is still there. A queue whose node does not answer fails no commit yet. */
        private CompletionStage<Void> checkRest() {
            Stream<CompletionStage<?>> room = temporary.entrySet().stream().map(to -> broker.queues
                    .checkRoom(to.getKey(), to.getValue())
                    .exceptionallyCompose(failure -> BrokerFailure.of(failure).kind() == BrokerFailure.Kind.FULL
                            ? failedFuture(failure)
                            : completedFuture(null)));
            Stream<CompletionStage<?>> consumers = otherSettlements.stream()
                    .map(Settle::consumer)
                    .distinct()
                    .map(consumer -> consumer.settle(List.of(), Outcome.ACK));
            return all(Stream.concat(room, consumers));
        }

        private CompletionStage<Void> publishRest() {
            List<CompletableFuture<Routed>> window = new ArrayList<>();
            long windowBytes = 0;
            for (int index = routed.size(); index < publishes.size() && windowBytes < WINDOW_BYTES; index++) {
                windowBytes += publishes.get(index).heapBytes();
                window.add(publishRest(publishes.get(index), inWork.get(index)).toCompletableFuture());
            }
            if (window.isEmpty()) return completedFuture(null);
            return CompletableFuture.allOf(window.toArray(CompletableFuture[]::new))
                    .thenCompose(done -> {
                        window.forEach(each -> routed.add(each.join()));
                        return publishRest();
                    });
        }

        private CompletionStage<Routed> publishRest(Publish publish, Set<Endpoint> stored) {
            CompletionStage<Routed> rest;
            if (publish.queue == null)
                rest = session.store(
                        publish.exchange,
                        publish.message,
                        publish.moreKeys,
                        publish.skips.or(stored::contains).or(MessageRouting.SPACE::equals));
            else if (stored.isEmpty())
                rest = MessageRouting.outcome(broker.queues.publish(publish.queue, List.of(publish.message)));
            else rest = completedFuture(Routed.STORED);
            return session.count(publish.message, rest.thenApply(others -> stored.isEmpty() ? others : Routed.STORED));
        }

        private static CompletionStage<Void> all(Stream<CompletionStage<?>> stages) {
            return CompletableFuture.allOf(
                    stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
        }
    }
}
