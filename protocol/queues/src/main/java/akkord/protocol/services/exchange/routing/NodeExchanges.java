package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Topology;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.metrics.Family;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.exchange.core.Router;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.DelayedMessage;
import akkord.protocol.services.queue.ExchangeAccess;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import com.google.common.collect.Lists;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** The virtual hosts and exchanges as one node serves them. Any thread. */
public final class NodeExchanges implements ExchangeAccess {

    final ExchangeContext context;
    final ExchangeSettings settings;
    final TopologyCopy topology;
    final MessageRouting routing;
    final OpenConnections connections;
    final StreamTopics streams;
    final TopicForwarders forwarders = new TopicForwarders(this);

    /** The node's own access. */
    final CombinedQueues queues;

    /** The removals of bindings that this node's deleted queues have started. */
    private final Set<CompletableFuture<?>> removals = ConcurrentHashMap.newKeySet();

    /** For dead letters and the records of bound topics. */
    private final CopyPacer pacer;

    private final OrderedCalls letters = new OrderedCalls();

    private volatile boolean isStopping;

    public NodeExchanges(ExchangeContext context) {
        this.context = context;
        settings = ExchangeSettings.from(context.system().settings().config());
        topology = new TopologyCopy(context, settings, this::afterRenewal);
        queues = context.queues().get();
        streams = new StreamTopics(context.metadata(), queues);
        routing = new MessageRouting(context, topology, queues, streams);
        pacer = new CopyPacer(context.memory());
        connections = new OpenConnections(context, settings);
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(context.system());
        shutdown.addTask(CoordinatedShutdown.PhaseServiceUnbind(), "topic forwarders", () -> {
            isStopping = true;
            forwarders.stop();
            return completedFuture(Done.getInstance());
        });
        shutdown.addTask(CoordinatedShutdown.PhaseServiceStop(), "exchanges", () -> topology.stop()
                .thenApply(left -> Done.getInstance()));
    }

    /** Opens a connection's access to a virtual host. */
    public CompletionStage<VirtualHost> open(Login login, String host, Connection connection) {
        return topology.whenCurrent(() -> {
            requireHost(host);
            HostSession session = new HostSession(this, login, host, connection);
            connections.add(session);
            return completedFuture(session);
        });
    }

    @Override
    public CompletionStage<?> routeDeadLetter(String host, QueueMessage letter) {
        String exchange =
                MessageHeaders.text(letter.headers(), MessageHeaders.EXCHANGE).orElse(Exchange.DEFAULT);
        List<String> moreKeys = DeadLetter.copyKeys(letter);
        String key = letter.record().keyText();
        boolean isDefault = exchange.equals(Exchange.DEFAULT);
        return letters.after(isDefault ? streams.lookUp(host, key, moreKeys) : completedFuture(null), () -> {
            if (isDefault)
                Lists.asList(key, moreKeys.toArray(String[]::new)).forEach(each -> requireOpenToLetters(host, each));
            return forward(
                    host,
                    exchange,
                    letter,
                    moreKeys,
                    to -> to.kind() == Endpoint.Kind.QUEUE && Deaths.isCycle(letter.headers(), to.name()));
        });
    }

    /** The right to send dead letters to the default exchange covers the virtual host's queues and streams, and no other topic. */
    private void requireOpenToLetters(String host, String key) {
        if (QueueName.hasHost(key)
                || !context.node().get().security().authorizer().isEnabled()) return;
        String name = QueueName.in(host, key);
        if (streams.found(name).isPresent() && streams.declared(name).isEmpty())
            throw new RefusedException(
                    ErrorCode.INVALID_CONFIG,
                    "the topic '" + key
                            + "' was not created as a stream, so the default exchange takes no dead letters to it:"
                            + " bind it to an exchange, and make that the dead-letter exchange");
    }

    @Override
    public CompletionStage<?> routeDelayed(String host, DelayedMessage due) {
        return topology.whenCurrent(() -> routing.isDelayed(host, due.exchange())
                ? forward(host, due.exchange(), due.message(), due.moreKeys(), to -> false)
                : completedFuture(Routed.UNROUTABLE));
    }

    /** This node's metrics. */
    public List<Family> report() {
        return ExchangeMetrics.report(connections.all(), routing, topology.read(router -> router.topology()
                .heapBytes()));
    }

    /** Publishes for the node itself. It fails unless every destination has the message, and the caller then repeats it. */
    CompletionStage<Routed> forward(
            String host, String exchange, QueueMessage message, List<String> moreKeys, Predicate<Endpoint> skips) {
        return topology.whenCurrent(() ->
                        pacer.add(message, () -> routing.routeForwarded(host, exchange, message, moreKeys, skips)))
                .thenCompose(MessageRouting::all)
                .whenComplete((routed, failure) -> {
                    if (failure == null) routing.forwarded.finished(message.copyId());
                });
    }

    /** Has this node follow the topology, so that it forwards the bound topics unless another node does. */
    public void follow() {
        topology.whenCurrent(() -> completedFuture(null));
    }

    @Override
    public void queueDeleted(Instance queue) {
        CompletableFuture<?> removal = removeBindings(queue).toCompletableFuture();
        removals.add(removal);
        removal.whenComplete((removed, failure) -> removals.remove(removal));
    }

    /** Reads the topology after the queues that this node has deleted so far have lost their bindings, and with them their exchanges. */
    <T> CompletionStage<T> read(Function<Topology, T> reader) {
        return afterRemovals()
                .thenCompose(done -> topology.whenCurrent(
                        () -> completedFuture(topology.read(router -> reader.apply(router.topology())))));
    }

    CompletionStage<Void> change(TopologyChange change) {
        return afterRemovals().thenCompose(done -> topology.change(change));
    }

    /** Tries until it succeeds or the node stops. */
    CompletionStage<Void> removeBindings(Instance deleted) {
        return topology.change(new TopologyChange.RemoveInstance(deleted))
                .exceptionallyCompose(failure -> CallFailure.of(failure).isRetriable() && !topology.isStopped()
                        ? removeBindings(deleted)
                        : completedFuture(null));
    }

    void requireHost(String host) {
        TopologyRules.checkHost(host);
        if (!hasHost(host)) throw TopologyRules.missingHost(host);
    }

    /** Whether {@code amq.topic} of the default virtual host has a binding. */
    boolean isSpaceBound() {
        return topology.read(router -> !router.topology()
                .linksFrom(QueueName.DEFAULT_HOST, MessageRouting.SPACE)
                .isEmpty());
    }

    private boolean hasHost(String host) {
        return topology.read(router -> router.topology().hosts().contains(host));
    }

    private CompletionStage<?> afterRemovals() {
        return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, settings.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void afterRenewal(boolean forwards) {
        connections.closeUnless(this::hasHost);
        forwarders.follow(topology.read(Router::linksFromTopics), forwards && !isStopping);
    }
}
