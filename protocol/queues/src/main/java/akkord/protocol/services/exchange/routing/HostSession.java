package akkord.protocol.services.exchange.routing;

import static akkord.protocol.security.Operation.WRITE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.StreamName;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.exchange.Alarm;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.Exchanges;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.Streams;
import akkord.protocol.services.exchange.SubscriptionOwners;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.guard.GuardedQueues;
import akkord.protocol.services.queue.guard.QueueGuard;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import akkord.protocol.services.space.Space;
import akkord.protocol.time.Stages;
import com.google.common.base.Suppliers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One connection's access to a virtual host. Any thread. */
final class HostSession implements VirtualHost {

    private final NodeExchanges broker;
    private final String host;
    private final Connection connection;
    private final QueueGuard guard;
    private final HostQueues queues;
    private final HostExchanges exchanges;
    private final CopyPacer pacer;
    private final HostStreams streams;
    private final OrderedCalls publishes = new OrderedCalls();
    private volatile Supplier<Space.Permissions> space;
    private final long openedMillis = System.currentTimeMillis();
    private final LongAdder published = new LongAdder();

    /** The memory of the open transactions. */
    private final MemoryAccount buffered;

    private volatile @Nullable Alarm alarm;

    HostSession(NodeExchanges broker, Login login, String host, Connection connection) {
        this.broker = broker;
        this.host = host;
        this.connection = connection;
        CombinedQueues unguarded = broker.context.queues().get();
        guard = new QueueGuard(login, broker.context.guards());
        queues = new HostQueues(
                broker,
                host,
                login.caller().principal(),
                unguarded::generateName,
                new GuardedQueues(
                        unguarded,
                        unguarded::generateName,
                        guard,
                        broker.context.durable().consumerTimeout(),
                        broker.context.space()));
        exchanges = new HostExchanges(broker, host, guard, unguarded, true);
        streams = new HostStreams(broker, host, guard);
        space = permissions(broker, login);
        pacer = new CopyPacer(broker.context.memory());
        buffered = broker.context.memory().open(Pool.RECEIVING, () -> connection.forceClose(MemoryAccount.EXHAUSTED));
    }

    @Override
    public String name() {
        return host;
    }

    @Override
    public Queues queues() {
        return queues;
    }

    @Override
    public Exchanges exchanges() {
        return exchanges;
    }

    @Override
    public Streams streams() {
        return streams;
    }

    @Override
    public boolean isOnlyHost() {
        return broker.topology.read(router -> router.topology().hosts().size() == 1);
    }

    @Override
    public SubscriptionOwners owners() {
        return new HostOwners(broker, host, guard, exchanges);
    }

    @Override
    public boolean isSpace(String exchange) {
        return broker.context.space().includes(host, exchange);
    }

    @Override
    public boolean mayReceive(String key) {
        return space.get().mayReceive(key);
    }

    @Override
    public CompletionStage<Routed> publish(String exchange, QueueMessage message, List<String> moreKeys) {
        return publishes.after(
                lookUp(exchange, message, moreKeys),
                () -> broker.topology.whenCurrent(() -> {
                    check(exchange, message, moreKeys);
                    return count(message, store(exchange, message, moreKeys, to -> false));
                }));
    }

    @Override
    public CompletionStage<Routed> publishBesideTopic(String exchange, QueueMessage message) {
        return broker.topology.whenCurrent(() -> {
            check(exchange, message, List.of());
            published.increment();
            return store(exchange, message, List.of(), Endpoint.topic(exchange)::equals);
        });
    }

    @Override
    public void renewLogin(Login renewed) {
        guard.latestLogin().set(renewed);
        space = permissions(broker, renewed);
    }

    private static Supplier<Space.Permissions> permissions(NodeExchanges broker, Login login) {
        return Suppliers.memoize(() -> broker.context.space().get().permissions(login));
    }

    @Override
    public Transaction transaction() {
        return new BufferedTransaction(this, broker, buffered, broker.settings.transactionBytesMax());
    }

    @Override
    public void close() {
        broker.connections.remove(this);
        buffered.close();
        streams.close();
        queues.close();
    }

    /** Completes when the node knows enough to check and route the message; nearly always at once. */
    CompletableFuture<?> lookUp(String exchange, QueueMessage message, List<String> moreKeys) {
        if (exchange.equals(Exchange.DEFAULT))
            return broker.streams.lookUp(host, message.record().keyText(), moreKeys);
        return isSpace(exchange) ? broker.context.space().get().loaded() : completedFuture(null);
    }

    /** Throws if the publish is refused whatever its destinations. Call it within {@link TopologyCopy#whenCurrent}. */
    void check(String exchange, QueueMessage message, List<String> moreKeys) {
        checkMessage(exchange, message, moreKeys);
        broker.routing.requireOpen(host, exchange);
    }

    /** As {@link #check}, without looking up the exchange. */
    void checkMessage(String exchange, QueueMessage message, List<String> moreKeys) {
        if (isSpace(exchange)) {
            space.get().requirePublish(message.record().keyText());
            moreKeys.forEach(space.get()::requirePublish);
        } else if (guard.isRestricted()) requireWrite(exchange, message, moreKeys);
        checkContent(message);
    }

    /** As {@link #check}, for a queue by its name in the cluster. A redrive moves a stored message whatever its headers are. */
    void checkForQueue(String queue, QueueMessage message) {
        guard.requirePublish(queue);
        broker.context.durable().checkSize(message.body().size(), message.sizeInBytes());
    }

    void checkContent(QueueMessage message) {
        broker.context.durable().checkSize(message.body().size(), message.sizeInBytes());
        message.checkHeaders();
    }

    QueueGuard guard() {
        return guard;
    }

    Connection connection() {
        return connection;
    }

    Login login() {
        return guard.login();
    }

    long openedMillis() {
        return openedMillis;
    }

    long publishedTotal() {
        return published.sum();
    }

    boolean isBlocked() {
        return alarm != null;
    }

    /** @param next null if the node is short of nothing */
    void setAlarm(@Nullable Alarm next) {
        if (alarm == next) return;
        alarm = next;
        connection.setAlarm(next);
    }

    /** Counts a publish in the metrics and the client's quota. Completes when it is stored and the quota allows more. */
    CompletionStage<Routed> count(QueueMessage message, CompletionStage<Routed> stored) {
        published.increment();
        return stored.thenCombine(
                guard.use(QuotaKind.PRODUCER_BYTE_RATE, message::sizeInBytes), (routed, paused) -> counted(routed));
    }

    CompletionStage<Routed> store(
            String exchange, QueueMessage message, List<String> moreKeys, Predicate<Endpoint> skips) {
        return Stages.then(
                pacer.add(message, () -> broker.routing.route(host, exchange, message, moreKeys, skips)),
                MessageRouting::all);
    }

    private Routed counted(Routed routed) {
        broker.routing.published.increment();
        if (routed == Routed.UNROUTABLE) broker.routing.unroutable.increment();
        return routed;
    }

    private void requireWrite(String exchange, QueueMessage message, List<String> moreKeys) {
        if (!exchange.equals(Exchange.DEFAULT)) guard.require("Publish", WRITE, QueueName.in(host, exchange));
        else {
            requireWrite(message.key() == null ? "" : message.key().toStringUtf8());
            moreKeys.forEach(this::requireWrite);
        }
    }

    private void requireWrite(String queue) {
        String name = QueueName.in(host, queue);
        Resource target = QueueName.behindDefaultExchange(host, name);
        if (broker.streams.found(name).isPresent()) {
            Resource stream =
                    StreamName.resource(name, broker.context.metadata().image());
            if (stream.inHost() == null) target = stream;
        }
        guard.rights("Publish").require(WRITE, target);
    }
}
