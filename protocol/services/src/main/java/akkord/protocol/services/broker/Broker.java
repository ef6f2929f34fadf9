package akkord.protocol.services.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Topology;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.ExchangeAccess;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The virtual hosts and exchanges as one node serves them. Any thread. */
public final class Broker implements ExchangeAccess {

    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    final BrokerContext context;
    final ExchangeSettings settings;
    final TopologyCopy topology;
    final MessageRouting routing;
    final OpenConnections connections;

    /** The node's own access. */
    final CombinedQueues queues;

    /** The removals of bindings that this node's deleted queues have started. */
    private final Set<CompletableFuture<?>> removals = ConcurrentHashMap.newKeySet();

    public Broker(BrokerContext context) {
        this.context = context;
        settings = ExchangeSettings.from(context.system().settings().config());
        topology = new TopologyCopy(context, settings, this::afterRenewal);
        queues = context.queues().get();
        routing = new MessageRouting(context, topology, queues);
        connections = new OpenConnections(context, settings);
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(context.system());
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

    /** A letter with several destinations is repeated only after a retriable failure, because all of them then get it again. */
    @Override
    public CompletionStage<?> routeDeadLetter(String host, QueueMessage letter) {
        String exchange =
                MessageHeaders.text(letter.headers(), MessageHeaders.EXCHANGE).orElse(Exchange.DEFAULT);
        return topology.whenCurrent(() -> {
            List<CompletableFuture<Routed>> copies = routing.store(
                    host,
                    exchange,
                    letter,
                    DeadLetter.copyKeys(letter),
                    to -> to.kind() == Endpoint.Kind.QUEUE && Deaths.isCycle(letter.headers(), to.name()));
            if (copies.size() > 1)
                copies.replaceAll(
                        copy -> copy.exceptionallyCompose(failure -> droppedUnlessRetriable(exchange, failure)));
            return MessageRouting.all(copies);
        });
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

    private boolean hasHost(String host) {
        return topology.read(router -> router.topology().hosts().contains(host));
    }

    private CompletionStage<?> afterRemovals() {
        return CompletableFuture.allOf(removals.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, settings.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void afterRenewal() {
        connections.closeUnless(this::hasHost);
    }

    private static CompletionStage<Routed> droppedUnlessRetriable(String exchange, Throwable failure) {
        CallFailure why = CallFailure.of(failure);
        if (why.isRetriable()) return failedFuture(failure);
        LOG.debug("dropped a copy of a dead letter for the exchange \"{}\": {}", exchange, why.getMessage());
        return completedFuture(Routed.UNROUTABLE);
    }
}
