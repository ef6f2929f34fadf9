package akkord.protocol.services.queue.temporary;

import static akkord.protocol.grpc.v1.QueueFrame.Kind.KIND_CANCEL;
import static akkord.protocol.grpc.v1.QueueFrame.Kind.KIND_DELIVER;

import akkord.protocol.domain.Condition;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Reason;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.QueueFrame;
import akkord.protocol.policy.Policies;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.MessageTerms;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueChange;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.SeenCopies;
import akkord.protocol.queue.field.QueuePolicies;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.protocol.services.queue.temporary.core.MemoryQueue;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds this node's temporary queues, and answers the requests for them. Not thread-safe. */
final class QueueHost {
    static final Refusal NO_ORDER = new Refusal(
            ErrorCode.INVALID_CONFIG, "order-by and at-delivery-limit need a durable queue that is not exclusive");

    /** The objects of an empty queue, of one of its arguments, and of a consumer on both nodes. */
    private static final long QUEUE_BYTES = 1536;

    private static final long ARGUMENT_BYTES = 128;
    private static final long CONSUMER_BYTES = 768;

    /** The requests of one node, with the consumers that they have started. */
    static final class Session {
        private final Consumer<QueueFrame> out;
        private final Map<Long, Hosted> queueByConsumer = new HashMap<>();

        /** @param out must not call the host */
        Session(Consumer<QueueFrame> out) {
            this.out = out;
        }

        void send(QueueFrame frame) {
            out.accept(frame);
        }
    }

    /** A connection of this node, as the owner of exclusive queues. */
    static final class Owner {
        private final Set<Hosted> queues = new HashSet<>();
        /** Of the queues that it has created and that still exist, without their messages. */
        private long declaredBytes;
    }

    private record ConsumerKey(Session session, long number) {}

    private final TemporarySettings settings;
    private final HostMemory memory;
    private final DeadLetterWriter deadLetters;
    private final LongConsumer onBoundDeleted;
    private final LongSupplier clock;
    private final Supplier<Policies> policies;
    private final Predicate<TopicId> topicExists;
    private final Map<String, Hosted> queues = new HashMap<>();
    private final NavigableSet<Hosted> byWakeTime = new TreeSet<>(
            Comparator.<Hosted>comparingLong(hosted -> hosted.wakeMillis).thenComparingLong(hosted -> hosted.id));
    private long lastId;
    private Policies applied = Policies.NONE;

    /**
     * @param onBoundDeleted gets the id of a deleted queue that has had bindings
     * @param clock milliseconds since 1970 */
    QueueHost(
            TemporarySettings settings,
            HostMemory memory,
            DeadLetterWriter deadLetters,
            LongConsumer onBoundDeleted,
            Supplier<Policies> policies,
            Predicate<TopicId> topicExists,
            LongSupplier clock) {
        this.policies = policies;
        this.topicExists = topicExists;
        this.settings = settings;
        this.memory = memory;
        this.deadLetters = deadLetters;
        this.onBoundDeleted = onBoundDeleted;
        this.clock = clock;
    }

    /** 0 if this node has no such queue. */
    long idOf(String name) {
        Hosted hosted = queues.get(name);
        return hosted == null ? 0 : hosted.id;
    }

    Set<String> names() {
        return queues.keySet();
    }

    /** The caller has made sure that no node has a queue of this name. */
    QueueInfo create(String name, QueueOptions options, Owner declarer) {
        followPolicies();
        Hosted hosted = new Hosted(info(name, options), declarer);
        memory.check(declarer.declaredBytes, hosted.fixedBytes);
        declarer.declaredBytes += hosted.fixedBytes;
        queues.put(name, hosted);
        if (hosted.owner != null) hosted.owner.queues.add(hosted);
        afterChange(hosted);
        return hosted.info;
    }

    /**
     * Answers a request for a queue or a consumer.
     *
     * @param from the requesting connection; null if it is on another node
     * @throws RefusedException if the request is refused
     */
    QueueFrame.Builder handle(Session session, @Nullable Owner from, QueueFrame request) {
        followPolicies();
        if (request.getKind() == QueueFrame.Kind.KIND_LIST) return list();
        boolean isByName = request.getKindValue() <= QueueFrame.Kind.KIND_SUBSCRIBE_VALUE
                || request.getKind() == QueueFrame.Kind.KIND_ALTER;
        Hosted hosted = isByName ? named(request) : session.queueByConsumer.get(request.getConsumer());
        if (hosted != null) afterChange(hosted);
        if (hosted == null || hosted.isDeleted) throw new RefusedException(unknown(request.getName()));
        try {
            return isByName
                    ? onQueue(hosted, session, from, request)
                    : onConsumer(hosted, new ConsumerKey(session, request.getConsumer()), request);
        } finally {
            afterChange(hosted);
        }
    }

    /** Closes the consumers of a node whose stream has ended. */
    void close(Session session) {
        Map<Long, Hosted> consumers = Map.copyOf(session.queueByConsumer);
        consumers.forEach((number, hosted) -> unsubscribe(hosted, new ConsumerKey(session, number), Outcome.REQUEUE));
        consumers.values().forEach(this::afterChange);
    }

    /** Deletes the exclusive queues of a connection that has closed. */
    void close(Owner owner) {
        for (Hosted hosted : List.copyOf(owner.queues))
            delete(hosted, "was deleted, because its connection has closed");
    }

    /** @param reason completes the sentence that the consumers get, after the queue's name */
    void delete(String name, String reason) {
        Hosted hosted = queues.get(name);
        if (hosted != null) delete(hosted, reason);
    }

    void tick() {
        followPolicies();
        long now = clock.getAsLong();
        List<Hosted> due = new ArrayList<>();
        for (Hosted hosted : byWakeTime) {
            if (hosted.wakeMillis > now) break;
            due.add(hosted);
        }
        due.forEach(this::afterChange);
    }

    Map<String, QueueCounts> counts() {
        return Map.copyOf(Maps.transformValues(queues, hosted -> hosted.queue.counts()));
    }

    static Refusal unknown(String name) {
        return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no queue \"" + name + "\"");
    }

    private @Nullable Hosted named(QueueFrame request) {
        Hosted hosted = queues.get(request.getName());
        if (hosted == null || (request.getQueueId() != 0 && request.getQueueId() != hosted.id)) return null;
        String host = request.getVirtualHost();
        return host.isEmpty() || host.equals(hosted.info.config().host()) ? hosted : null;
    }

    private QueueFrame.Builder list() {
        QueueFrame.Builder response = QueueFrame.newBuilder();
        queues.values().forEach(hosted -> response.addQueues(QueueProtos.summary(hosted.info)));
        return response;
    }

    private QueueFrame.Builder onQueue(Hosted hosted, Session session, @Nullable Owner from, QueueFrame request) {
        QueueFrame.Builder response = QueueFrame.newBuilder();
        boolean isOpenToAll = request.getKind() == QueueFrame.Kind.KIND_PUBLISH
                || (request.getKind() == QueueFrame.Kind.KIND_DESCRIBE && !request.getBinds());
        if (!isOpenToAll && hosted.owner != null && !hosted.owner.equals(from))
            throw hosted.refusal(Condition.QUEUE_LOCKED, "is exclusive to another connection");
        hosted.isBound |= request.getBinds();
        if (request.getBinds()) response.setQueueId(hosted.id);
        switch (request.getKind()) {
            case KIND_DECLARE -> response.addQueues(QueueProtos.summary(redeclare(hosted, request)));
            case KIND_DESCRIBE ->
                response.addQueues(QueueProtos.summary(new QueueDescription(hosted.info, hosted.queue.counts())));
            case KIND_ALTER ->
                response.addQueues(QueueProtos.summary(alter(hosted, QueueProtos.change(request.getChange()))));
            case KIND_PURGE -> response.setCount(hosted.queue.purge());
            case KIND_DELETE -> response.setCount(delete(hosted, request));
            case KIND_PUBLISH -> publish(hosted, request);
            case KIND_BROWSE ->
                hosted.queue
                        .browse(request.getIdsCount() == 0 ? 0 : request.getIds(0), request.getCount())
                        .forEach(message -> response.addMessages(QueueProtos.queued(message)));
            case KIND_SUBSCRIBE -> subscribe(hosted, new ConsumerKey(session, request.getConsumer()), request);
            default -> throw malformed(request);
        }
        return response;
    }

    private QueueFrame.Builder onConsumer(Hosted hosted, ConsumerKey key, QueueFrame request) {
        QueueFrame.Builder response = QueueFrame.newBuilder();
        long now = clock.getAsLong();
        hosted.queue.setSelector(key, request.getSelector().isEmpty() ? null : request.getSelector());
        switch (request.getKind()) {
            case KIND_SETTLE -> hosted.queue.settle(key, request.getIdsList(), outcome(request), now);
            case KIND_PREFETCH -> hosted.queue.prefetch(key, (int) request.getCount(), now);
            case KIND_PULL ->
                hosted.queue.pull(key, now).ifPresent(message -> response.addMessages(QueueProtos.queued(message)));
            case KIND_UNSUBSCRIBE -> unsubscribe(hosted, key, outcome(request));
            case KIND_WRITTEN -> hosted.queue.written(key);
            default -> throw malformed(request);
        }
        return response;
    }

    private QueueInfo alter(Hosted hosted, QueueChange change) {
        QueueConfig changed = new QueueConfig(hosted.info.name(), change.applyTo(hosted.info.own()));
        if (changed.options().hasOrderOptions()) throw new RefusedException(NO_ORDER);
        QueueConfig.refusal(QueueName.topic(changed.name()), 1, changed.topicConfig())
                .ifPresent(why -> {
                    throw new RefusedException(why);
                });
        configure(hosted, changed.options());
        return hosted.info;
    }

    private void followPolicies() {
        if (applied.isSameAs(policies.get())) return;
        applied = policies.get();
        for (Hosted hosted : List.copyOf(queues.values())) {
            configure(hosted, hosted.info.own());
            afterChange(hosted);
        }
    }

    private void configure(Hosted hosted, QueueOptions own) {
        hosted.info = info(hosted.info.name(), own);
        hosted.queue.configure(hosted.info.options(), clock.getAsLong());
    }

    private QueueInfo info(String name, QueueOptions own) {
        return new QueueInfo(name, "", QueuePolicies.effective(new QueueConfig(name, own), applied), own);
    }

    private QueueInfo redeclare(Hosted hosted, QueueFrame request) {
        hosted.info
                .own()
                .conflictWith(QueueProtos.options(request.getSettings()))
                .ifPresent(conflict -> {
                    throw hosted.refusal(ErrorCode.TOPIC_ALREADY_EXISTS, "exists with other options: " + conflict);
                });
        hosted.queue.touch(clock.getAsLong());
        return hosted.info;
    }

    private void publish(Hosted hosted, QueueFrame request) {
        List<CopyId> copies = request.getCopyId()
                .lines()
                .flatMap(line -> CopyId.parse(line).stream())
                .toList();
        List<QueueMessage> messages = new ArrayList<>(request.getMessagesCount());
        for (int index = 0; index < request.getMessagesCount(); index++) {
            QueueMessage message = QueueProtos.message(request.getMessages(index));
            if (index >= copies.size()) messages.add(message);
            else if (!hosted.copies.contains(copies.get(index))) messages.add(message.asCopy(copies.get(index)));
        }
        if (messages.isEmpty()) return;
        long bytes = messages.stream().mapToLong(MemoryQueue::heapBytes).sum();

        if (!memory.hasRoom(hosted.queue.bytes(), bytes))
            throw hosted.refusal(
                    Condition.QUEUE_OUT_OF_MEMORY,
                    "is full: its node has neither memory for it (akkord.temporary-queues.queue-size-max) nor disk space (akkord.exchanges.disk-free-min)");
        try {
            if (request.getDryRun()) hosted.queue.check(messages);
            else hosted.queue.publish(messages, clock.getAsLong());
        } catch (RefusedException refused) {
            // A copy that has become a dead letter counts as stored, or its repetition would make another.
            if (copies.isEmpty()
                    || copies.get(0).comesFromRedrive()
                    || !hosted.info.options().passesOverflowOn()
                    || refused.refusal().condition() != Condition.QUEUE_AT_MAXIMUM_LENGTH) throw refused;
        }
        if (request.getDryRun()) return;
        copies.forEach(hosted.copies::add);
        if (!copies.isEmpty()) hosted.copies.forget(hosted.copies.sourcesToForget(topicExists));
    }

    private void subscribe(Hosted hosted, ConsumerKey key, QueueFrame request) {
        if (key.session.queueByConsumer.containsKey(key.number)) throw malformed(request);
        memory.check(CONSUMER_BYTES * hosted.queue.consumers().size(), CONSUMER_BYTES);
        hosted.queue.subscribe(
                key,
                new ConsumeOptions(
                        (int) request.getCount(), request.getExclusiveConsumer(), request.getConsumerPriority()),
                clock.getAsLong());
        key.session.queueByConsumer.put(key.number, hosted);
    }

    private void unsubscribe(Hosted hosted, ConsumerKey key, Outcome ofHeld) {
        key.session.queueByConsumer.remove(key.number);
        hosted.queue.unsubscribe(key, ofHeld, clock.getAsLong());
    }

    private long delete(Hosted hosted, QueueFrame request) {
        QueueCounts counts = hosted.queue.counts();
        if (request.getIfUnused() && counts.consumers() > 0)
            throw hosted.refusal(Condition.QUEUE_IN_USE, "has consumers");
        if (request.getIfEmpty() && counts.ready() + counts.delayed() + counts.held() > 0)
            throw hosted.refusal(Condition.QUEUE_NOT_EMPTY, "is not empty");
        delete(hosted, "was deleted");
        return counts.ready();
    }

    private void delete(Hosted hosted, String reason) {
        hosted.isDeleted = true;
        queues.remove(hosted.info.name());
        byWakeTime.remove(hosted);
        if (hosted.owner != null) hosted.owner.queues.remove(hosted);
        hosted.declarer.declaredBytes -= hosted.fixedBytes;
        memory.add(-hosted.countedBytes);
        hosted.queue.close();
        if (hosted.isBound) onBoundDeleted.accept(hosted.id);
        Refusal why =
                hosted.refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, reason).refusal();
        for (ConsumerKey key : hosted.queue.consumers()) {
            key.session.queueByConsumer.remove(key.number);
            key.session.send(frameFor(key, KIND_CANCEL)
                    .setError(GrpcStatuses.failure(why))
                    .build());
        }
    }

    /** Lets the queue deliver, and updates its memory count and its timer. */
    private void afterChange(Hosted hosted) {
        if (hosted.isDeleted) return;
        long now = clock.getAsLong();
        hosted.queue.advance(now);
        if (hosted.queue.isAbandoned(now)) {
            delete(hosted, "was deleted, because it had no consumer");
            return;
        }
        long bytes = hosted.fixedBytes
                + hosted.queue.bytes()
                + hosted.copies.heapBytes()
                + CONSUMER_BYTES * hosted.queue.consumers().size();
        memory.add(bytes - hosted.countedBytes);
        hosted.countedBytes = bytes;
        if (hosted.queue.wakeMillis() == hosted.wakeMillis) return;
        byWakeTime.remove(hosted);
        hosted.wakeMillis = hosted.queue.wakeMillis();
        if (hosted.wakeMillis != MessageTerms.NEVER) byWakeTime.add(hosted);
    }

    private static QueueFrame.Builder frameFor(ConsumerKey key, QueueFrame.Kind kind) {
        return QueueFrame.newBuilder().setKind(kind).setConsumer(key.number);
    }

    private static Outcome outcome(QueueFrame request) {
        try {
            return Outcome.valueOf(request.getOutcome());
        } catch (IllegalArgumentException unknown) {
            throw malformed(request);
        }
    }

    private static RefusedException malformed(QueueFrame request) {
        return new RefusedException(
                ErrorCode.INVALID_REQUEST, "a request of kind " + request.getKindValue() + " is unknown or malformed");
    }

    /** A queue with what the host keeps for it. */
    private final class Hosted implements MemoryQueue.Effects<ConsumerKey> {
        final long id = ++lastId;
        QueueInfo info;
        final Owner declarer;
        final @Nullable Owner owner;
        final MemoryQueue<ConsumerKey> queue;
        final SeenCopies copies = new SeenCopies();
        final long fixedBytes;
        long countedBytes;
        long wakeMillis = MessageTerms.NEVER;
        boolean isBound;
        boolean isDeleted;

        Hosted(QueueInfo info, Owner declarer) {
            this.info = info;
            this.declarer = declarer;
            this.owner = info.options().kind() == QueueOptions.Kind.EXCLUSIVE ? declarer : null;
            this.queue = new MemoryQueue<>(
                    info.name(), info.options(), settings.deliveryBytesMax(), memory, this, clock.getAsLong());
            this.fixedBytes = QUEUE_BYTES
                    + 2L * QueueProtos.summary(info).getSerializedSize()
                    + ARGUMENT_BYTES * info.options().arguments().size();
        }

        @Override
        public void deliver(ConsumerKey key, List<QueueDelivery> deliveries) {
            QueueFrame.Builder frame = frameFor(key, KIND_DELIVER);
            deliveries.forEach(delivery -> frame.addMessages(QueueProtos.queued(delivery)));
            key.session.send(frame.build());
        }

        @Override
        public void deadLetter(QueueMessage message, DeathReason reason) {
            if (info.options().hasDeadLetters()) deadLetters.add(info, message, reason);
        }

        RefusedException refusal(Reason reason, String predicate) {
            return new RefusedException(reason, "queue \"" + info.name() + "\" " + predicate);
        }
    }
}
