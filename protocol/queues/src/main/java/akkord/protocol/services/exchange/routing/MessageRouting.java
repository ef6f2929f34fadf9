package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.services.client.Appender;
import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.core.Destination;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.DelayedMessage;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import akkord.protocol.services.space.Space;
import akkord.protocol.time.Stages;
import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes messages and stores their copies. It checks no rights. Call it within or after {@link TopologyCopy#whenCurrent}. Any thread. */
final class MessageRouting {

    private static final ByteString EXCHANGE_HEADER = ByteString.copyFromUtf8(MessageHeaders.EXCHANGE);

    private static final Logger LOG = LoggerFactory.getLogger(MessageRouting.class);

    /** Marks the empty message that stands for a forwarded tombstone. A topic gets a tombstone again. */
    static final RecordHeader TOMBSTONE = MessageHeaders.of("akkord-tombstone", "true");

    /** Among the destinations to skip, this stands for the message's record in the publish/subscribe space. */
    static final Endpoint SPACE = Endpoint.exchange(Exchange.AMQ_TOPIC);

    /** @param passesSpace whether the message also becomes a record of the space */
    record Destinations(Set<Destination> bound, boolean passesSpace) {}

    /** A plain topic of such an exchange's name gets a copy of its messages. STOMP's subscribers read that, unless the exchange is the space. */
    private static final Set<String> WITH_TOPIC = Set.of(Exchange.AMQ_TOPIC, Exchange.AMQ_DIRECT);

    private static final long TOPIC_BATCH_BYTES_MAX = 128 << 10;

    final LongAdder published = new LongAdder();
    final LongAdder unroutable = new LongAdder();

    /** The attempts to write a forwarded record that a destination has refused for its size or content. */
    final LongAdder refused = new LongAdder();

    /** The destinations whose refusal was logged in the last minute. */
    private final Map<String, Boolean> warned = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMinutes(1))
            .<String, Boolean>build()
            .asMap();

    final ForwardedCopies forwarded = new ForwardedCopies(Duration.ofSeconds(5));

    private final ExchangeContext context;
    private final TopologyCopy topology;
    private final CombinedQueues queues;
    private final StreamTopics streams;
    private final StoredSelectors selectors;
    private final OrderedCalls spaceWrites = new OrderedCalls();
    private final OrderedCalls delayedWrites = new OrderedCalls();
    private final Appender<String> topics;
    private final Appender<String> copiesInTopics;

    MessageRouting(ExchangeContext context, TopologyCopy topology, CombinedQueues queues, StreamTopics streams) {
        this.streams = streams;
        this.selectors = new StoredSelectors(context);
        this.context = context;
        this.topology = topology;
        this.queues = queues;
        this.topics = appender(context.produce(), context);
        this.copiesInTopics = appender(context.produce()::appendCopies, context);
    }

    private static Appender<String> appender(Appender.Store store, ExchangeContext context) {
        return new Appender<>(
                store,
                (to, batch) -> completedFuture(batch),
                TOPIC_BATCH_BYTES_MAX,
                Appender.AfterFailure.TRY_WAITING,
                EventLoops.ofDoorOr(context.executor()));
    }

    /** @throws RefusedException if a client cannot publish to the exchange */
    void requireOpen(String host, String name) {
        Exchange exchange = topology.read(
                        router -> Optional.ofNullable(router.topology().exchange(host, name)))
                .orElseThrow(() -> TopologyRules.missing(host, Endpoint.exchange(name)));
        if (exchange.internal())
            throw TopologyRules.forbidden("cannot publish to internal exchange '" + name + "' in vhost '" + host + "'");
    }

    /**
     * The writes of a message's copies, for a {@link CopyPacer}.
     *
     * @param skips the destinations that get no copy
     */
    List<CopyPacer.Copy> route(
            String host, String exchange, QueueMessage sent, List<String> moreKeys, Predicate<Endpoint> skips) {
        return route(host, exchange, sent, moreKeys, skips, (to, message) -> {
            CompletionStage<Void> written = append(host, to, message, moreKeys);
            return to.endpoint().kind() == Endpoint.Kind.TOPIC
                    ? written.exceptionallyCompose(failure -> failedFuture(notAsFull(failure)))
                    : written;
        });
    }

    /** A mirrored topic refuses with the code of a full queue, at which a publisher without confirms would lose messages silently. */
    private static Throwable notAsFull(Throwable failure) {
        BrokerFailure why = BrokerFailure.of(failure);
        return why.kind() == BrokerFailure.Kind.FULL
                ? new RefusedException(ErrorCode.INVALID_CONFIG, why.message())
                : failure;
    }

    /**
     * As {@link #route}, for a caller that repeats refused messages. A message that a full temporary queue turns into its own dead letter counts as
     * stored, since each repetition would make another letter.
     */
    List<CopyPacer.Copy> routeForwarded(
            String host, String exchange, QueueMessage sent, List<String> moreKeys, Predicate<Endpoint> skips) {
        return route(
                host,
                exchange,
                sent,
                moreKeys,
                skips,
                (to, message) -> forwarded.write(message.copyId(), to, () -> append(host, to, message, moreKeys)
                        .exceptionallyCompose(failure -> unlessDeadLettered(host, to.endpoint(), failure))));
    }

    private CompletionStage<Void> unlessDeadLettered(String host, Endpoint to, Throwable failure) {
        if (to.kind() != Endpoint.Kind.QUEUE || !BrokerFailure.of(failure).isAtMaximumLength())
            return failedFuture(failure);
        return queues.find(QueueName.in(host, to.name()))
                .thenCompose(found -> found.filter(queue -> queue.options().passesOverflowOn()
                                        && queue.options().kind() != QueueOptions.Kind.DURABLE)
                                .isPresent()
                        ? completedFuture(null)
                        : failedFuture(failure));
    }

    private List<CopyPacer.Copy> route(
            String host,
            String exchange,
            QueueMessage sent,
            List<String> moreKeys,
            Predicate<Endpoint> skips,
            BiFunction<Destination, QueueMessage, CompletionStage<Void>> write) {
        QueueMessage message = withExchange(sent, exchange);
        MetadataImage image = context.metadata().image();
        Destinations found = destinations(host, exchange, message, moreKeys);
        Set<Destination> destinations = found.bound;
        List<CopyPacer.Copy> copies = new ArrayList<>(destinations.size());
        for (Destination to : destinations)
            if (!skips.test(to.endpoint())) copies.add(() -> outcome(write.apply(to, message)));
        if (found.passesSpace && !skips.test(SPACE)) copies.add(() -> appendToSpace(message, skips));
        if (host.equals(QueueName.DEFAULT_HOST)
                && WITH_TOPIC.contains(exchange)
                && !(found.passesSpace && context.space().get().isStoredIn(exchange))) {
            Endpoint own = Endpoint.topic(exchange);
            if (!skips.test(own)
                    && destinations.stream().noneMatch(to -> to.endpoint().equals(own)))
                image.topic(exchange).ifPresent(topic -> copies.add(() -> appendForSubscribers(topic, message)));
        }
        return copies;
    }

    /** @param message a result of {@link #withExchange} */
    Destinations destinations(String host, String exchange, QueueMessage message, List<String> moreKeys) {
        MetadataImage image = context.metadata().image();
        List<String> keys = new ArrayList<>(1 + moreKeys.size());
        keys.add(message.key() == null ? "" : message.key().toStringUtf8());
        keys.addAll(moreKeys);
        Supplier<MessageFields> fields = Suppliers.memoize(() -> MessageFields.of(message.headers()));
        Set<String> visited = new HashSet<>(2);
        Set<Destination> bound = topology.read(
                router -> router.route(host, exchange, keys, fields, instance -> instance.existsIn(image), visited));
        if (visited.contains(Exchange.DEFAULT)) replaceStreams(host, bound, exchange.equals(Exchange.DEFAULT));
        bound.removeIf(to -> selectors.exclude(host, to, message));
        boolean passesSpace = visited.contains(SPACE.name()) && context.space().includes(host, SPACE.name());
        // A second record in a topic of the space would reach its subscribers again.
        if (passesSpace)
            bound.removeIf(to -> to.endpoint().kind() == Endpoint.Kind.TOPIC
                    && context.space().get().isStoredIn(to.endpoint().name()));
        return new Destinations(bound, passesSpace);
    }

    /**
     * Puts a stream's topic in the place of each destination of the default exchange that names a stream.
     *
     * @param isChecked false if the default exchange is an alternate one, so that nobody has checked the right to write to a plain topic
     */
    private void replaceStreams(String host, Set<Destination> bound, boolean isChecked) {
        List<Destination> topics = new ArrayList<>(0);
        bound.removeIf(to -> {
            Endpoint named = to.endpoint();
            if (to.instance() != null || named.kind() != Endpoint.Kind.QUEUE || QueueName.hasHost(named.name()))
                return false;
            String name = QueueName.in(host, named.name());
            Optional<String> topic = isChecked ? streams.found(name) : streams.declared(name);
            topic.ifPresent(found -> topics.add(new Destination(Endpoint.topic(found), null)));
            return topic.isPresent();
        });
        bound.addAll(topics);
    }

    /** This record does not make a message routed, because no node knows whether the log has a subscriber for it. */
    private CompletableFuture<Routed> appendToSpace(QueueMessage message, Predicate<Endpoint> skips) {
        Space space = context.space().get();
        return spaceWrites
                .after(awaitWritable(space, message.record()), () -> placeAndAppend(space, message, skips))
                .handle((stored, failure) -> {
                    if (failure == null) return Routed.UNROUTABLE;
                    throw new CompletionException(
                            Stages.cause(message.copyId() == null ? notAsFull(failure) : failure));
                })
                .toCompletableFuture();
    }

    private CompletionStage<Void> placeAndAppend(Space space, QueueMessage message, Predicate<Endpoint> skips) {
        Space.Placed placed = space.place(message.record());
        TopicPartition to = placed.partition();
        Endpoint topic = Endpoint.topic(to.topic());
        if (skips.test(topic)) return completedFuture(null);
        return forwarded
                .write(
                        message.copyId(),
                        new Destination(topic, null),
                        () -> appendToTopic(
                                to.topic(), OptionalInt.of(to.partition()), placed.record(), message.copyId()))
                .thenCompose(stored -> space.confirmable(to.topic()));
    }

    /** Counts the record in the memory budget while it waits. */
    private CompletableFuture<Void> awaitWritable(Space space, LogRecord record) {
        CompletableFuture<Void> writable = space.writable(record);
        if (writable.isDone()) return writable;
        MemoryAccount memory = context.memory().open(Pool.IN_FLIGHT);
        if (!memory.tryReserve(record.writingBytes())) return failedFuture(MemoryAccount.refusal());
        return writable.whenComplete((ready, failure) -> memory.close());
    }

    /** Writes the space's messages to one destination. After a failure the caller repeats them all. */
    CompletionStage<Void> forwardInOrder(Destination to, List<QueueMessage> messages) {
        Instance queue = to.instance();
        String name = to.endpoint().name();
        if (messages.size() == 1 || queue == null) return forwardOneByOne(to, messages);
        if (to.endpoint().kind() == Endpoint.Kind.TOPIC)
            return CompletableFuture.allOf(messages.stream()
                    .map(message -> forwardOneByOne(to, List.of(message)))
                    .toArray(CompletableFuture[]::new));
        // A queue that rejects when full would refuse all the messages although some fit.
        return queues.find(name)
                .thenCompose(found -> found.isEmpty() || found.get().options().rejectsWhenFull()
                        ? forwardOneByOne(to, messages)
                        : queues.publish(name, queue, messages)
                                .exceptionallyCompose(
                                        failure -> CallFailure.of(failure).isRetriable()
                                                ? failedFuture(failure)
                                                : forwardOneByOne(to, messages)));
    }

    private CompletableFuture<Void> forwardOneByOne(Destination to, List<QueueMessage> messages) {
        CompletableFuture<Routed> last = completedFuture(Routed.STORED);
        for (QueueMessage message : messages)
            last = last.thenCompose(before -> outcome(append(QueueName.DEFAULT_HOST, to, message, List.of())
                    .exceptionallyCompose(
                            failure -> unlessDeadLettered(QueueName.DEFAULT_HOST, to.endpoint(), failure))));
        return last.thenAccept(done -> {});
    }

    /** Tells the operator of a copy that waits because of its size or content, since only a change of the destination ends that wait. */
    void reportIfRefused(Throwable failure, String destination, String record) {
        CallFailure why = CallFailure.of(failure);
        if (!why.refusesRecord()) return;
        refused.increment();
        if (warned.putIfAbsent(destination, true) == null)
            LOG.warn(
                    "{} refuses {}, which waits until the destination takes it or is unbound: {}",
                    destination,
                    record,
                    why.getMessage());
    }

    /**
     * Whether a record has come into the topic through the exchange. The record's header alone does not show that: it names only the first
     * exchange, and stream processors and mirrors copy it to other topics.
     */
    boolean hasWritten(String host, String exchange, String topic, QueueMessage record) {
        String first =
                MessageHeaders.text(record.headers(), MessageHeaders.EXCHANGE).orElse(Exchange.DEFAULT);
        if (first.equals(Exchange.DEFAULT)) return false;
        List<String> keys = new ArrayList<>(DeadLetter.copyKeys(record));
        keys.add(0, record.key() == null ? "" : record.key().toStringUtf8());
        Supplier<MessageFields> fields = Suppliers.memoize(() -> MessageFields.of(record.headers()));
        Set<String> visited = new HashSet<>(2);
        Set<Destination> destinations =
                topology.read(router -> router.route(host, first, keys, fields, instance -> true, visited));
        boolean isOwnTopic = host.equals(QueueName.DEFAULT_HOST) && WITH_TOPIC.contains(first) && first.equals(topic);
        return visited.contains(exchange)
                && (isOwnTopic
                        || destinations.stream().map(Destination::endpoint).anyMatch(Endpoint.topic(topic)::equals));
    }

    boolean isDelayed(String host, String exchange) {
        return topology.read(router -> Optional.ofNullable(router.topology().exchange(host, exchange)))
                .filter(found -> found.type() == ExchangeType.X_DELAYED_MESSAGE)
                .isPresent();
    }

    /** Returns the name of the queue in which the virtual host's delayed messages wait, and creates it at its first use. */
    CompletionStage<String> queueOfDelayed(String host) {
        String name = QueueName.in(host, QueueName.DELAYED);
        return queues.isDurable(name)
                ? completedFuture(name)
                : queues.declare(name, DelayedMessage.QUEUE).thenApply(QueueInfo::name);
    }

    /** Fails if a copy has failed, once all have completed. */
    static CompletionStage<Routed> all(List<CompletableFuture<Routed>> copies) {
        if (copies.size() == 1) return copies.get(0);
        return CompletableFuture.allOf(copies.toArray(CompletableFuture[]::new))
                .thenApply(done -> copies.stream().anyMatch(copy -> copy.join() == Routed.STORED)
                        ? Routed.STORED
                        : Routed.UNROUTABLE);
    }

    private CompletionStage<Void> append(String host, Destination to, QueueMessage message, List<String> moreKeys) {
        String name = to.endpoint().name();
        if (to.endpoint().kind() == Endpoint.Kind.EXCHANGE) {
            QueueMessage held = new DelayedMessage(name, moreKeys, message).stored();
            CompletableFuture<String> queue = queueOfDelayed(host).toCompletableFuture();
            return delayedWrites.after(queue, () -> queues.publish(queue.join(), List.of(held)));
        }
        if (to.endpoint().kind() == Endpoint.Kind.TOPIC) return appendToTopic(name, OptionalInt.empty(), message);
        if (QueueName.hasHost(name)) return failedFuture(TopologyRules.missing(host, to.endpoint()));
        String queue = QueueName.in(host, name);
        return to.instance() == null
                ? queues.publish(queue, List.of(message))
                        .exceptionallyCompose(failure -> unlessJustCreated(queue, failure))
                : queues.publish(queue, to.instance(), List.of(message));
    }

    /**
     * A node that was paused may not know a durable queue that a command or another protocol has created meanwhile. Its message must
     * not be confirmed as unroutable. It is refused, because writing it now could put it behind later ones.
     */
    private CompletionStage<Void> unlessJustCreated(String queue, Throwable failure) {
        if (CallFailure.of(failure).code() != Status.Code.NOT_FOUND
                || CombinedQueues.isGenerated(queue)
                || context.metadata().image().nodes().size() == 1) return failedFuture(failure);
        return context.currentImage()
                .thenCompose(image -> failedFuture(
                        QueueConfig.find(image, queue).isEmpty()
                                ? failure
                                : new RefusedException(
                                        ErrorCode.LEADER_NOT_AVAILABLE,
                                        "this node did not know the new queue '" + queue + "' yet; publish again")));
    }

    /**
     * Unless the topic has a routing rule, one partition for each node keeps a connection's messages in order across routing keys. This
     * copy does not make a message routed, since the topic may have no subscriber, and it is left out if the topic does not take a
     * message of this size.
     */
    private CompletableFuture<Routed> appendForSubscribers(TopicImage topic, QueueMessage message) {
        OptionalInt partition = RoutingSettings.areSet(topic.config())
                ? OptionalInt.empty()
                : OptionalInt.of(context.nodeId() % topic.partitions().size());
        Destination to = new Destination(Endpoint.topic(topic.name()), null);
        return outcome(forwarded.write(message.copyId(), to, () -> appendToTopic(topic.name(), partition, message)))
                .thenApply(stored -> Routed.UNROUTABLE)
                .exceptionallyCompose(failure -> CallFailure.of(failure).isTooLarge()
                        ? completedFuture(Routed.UNROUTABLE)
                        : failedFuture(failure));
    }

    /** @param partition if empty, the topic's routing rule or the routing key decides */
    private CompletionStage<Void> appendToTopic(String name, OptionalInt partition, QueueMessage message) {
        return appendToTopic(name, partition, message.record(), message.copyId());
    }

    private CompletionStage<Void> appendToTopic(
            String name, OptionalInt partition, LogRecord sent, @Nullable CopyId id) {
        LogRecord record = sent.withoutHeader(CopyId.HEADER_NAME);
        if (id == null) return appendToTopic(topics, name, partition, record);
        if (record.valueOrEmpty().isEmpty() && record.headers().contains(TOMBSTONE))
            record = new LogRecord(record.key(), null, record.headers()).withoutHeader(TOMBSTONE.name());
        TopicImage topic = context.metadata().image().topic(name).orElse(null);
        if (topic == null) return appendToTopic(topics, name, partition, record);
        // A source's copies stay in one partition, and so in order, when another node takes over.
        OptionalInt chosen = partition.isPresent()
                ? OptionalInt.of(
                        Math.floorMod(id.source().hashCode(), topic.partitions().size()))
                : partition;
        return appendToTopic(copiesInTopics, name, chosen, record.withHeader(id.header(topic.id())));
    }

    private CompletionStage<Void> appendToTopic(
            Appender<String> appender, String name, OptionalInt partition, LogRecord record) {

        // The write itself reports a missing topic.
        int chosen = partition.orElseGet(() -> context.metadata()
                .image()
                .topic(name)
                .map(topic -> context.produce().router(topic).applyAsInt(record))
                .orElse(0));
        MemoryAccount memory = context.memory().open(Pool.IN_FLIGHT);
        if (!memory.tryReserve(record.writingBytes())) return failedFuture(MemoryAccount.refusal());
        CompletableFuture<Void> done = new CompletableFuture<>();
        appender.append(new TopicPartition(name, chosen), name, List.of(record), (offset, failure) -> {
            memory.close();
            if (failure == null) done.complete(null);
            else done.completeExceptionally(failure);
        });
        return done;
    }

    /** A destination that has been deleted is no failure. */
    static CompletableFuture<Routed> outcome(CompletionStage<Void> written) {
        return written.handle((done, failure) -> {
                    if (failure == null) return Routed.STORED;
                    if (CallFailure.of(failure).code() == Status.Code.NOT_FOUND) return Routed.UNROUTABLE;
                    throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
                })
                .toCompletableFuture();
    }

    static QueueMessage withExchange(QueueMessage message, String exchange) {
        boolean hasHeader = false;
        for (RecordHeader header : message.headers()) hasHeader |= header.name().equals(EXCHANGE_HEADER);
        if (exchange.isEmpty() && !hasHeader) return message;
        List<RecordHeader> headers = new ArrayList<>(message.headers());
        if (hasHeader) headers.removeIf(header -> header.name().equals(EXCHANGE_HEADER));
        if (!exchange.isEmpty()) headers.add(new RecordHeader(EXCHANGE_HEADER, ByteString.copyFromUtf8(exchange)));
        return new QueueMessage(message.key(), message.body(), headers, message.copyId());
    }
}
