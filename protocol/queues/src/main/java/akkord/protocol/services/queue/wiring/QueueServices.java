package akkord.protocol.services.queue.wiring;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.stream.javadsl.Source;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.grpc.v1.AlterQueueRequest;
import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.ExchangeAdminClient;
import akkord.protocol.grpc.v1.QueueAdmin;
import akkord.protocol.grpc.v1.QueueFramesPart;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.exchange.routing.ExchangeAdminService;
import akkord.protocol.services.exchange.routing.ExchangeContext;
import akkord.protocol.services.exchange.routing.NodeExchanges;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.ServiceSettings;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.SubscriptionFilters;
import akkord.protocol.services.queue.admin.CallerQueues;
import akkord.protocol.services.queue.admin.QueueAdminService;
import akkord.protocol.services.queue.admin.QueueMetrics;
import akkord.protocol.services.queue.durable.DurableContext;
import akkord.protocol.services.queue.durable.DurableQueues;
import akkord.protocol.services.queue.guard.GuardedQueues;
import akkord.protocol.services.queue.guard.QueueGuard;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import akkord.protocol.services.queue.temporary.TemporaryQueues;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.wiring.QueueModule;
import akkord.protocol.services.wiring.ServiceParts;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The queues and exchanges of one node. Each part is built at its first use, so a node without queues loads none of their classes. */
public final class QueueServices implements QueueModule {

    private final ServiceParts parts;
    private final ActorSystem<?> system;
    private final DoorContext context;
    private final SubscriptionFilters filters;
    private final Supplier<DurableQueues> durable = Suppliers.memoize(this::newDurable);
    private final Supplier<TemporaryQueues> temporary = Suppliers.memoize(this::newTemporary);
    private final Supplier<CombinedQueues> all =
            Suppliers.memoize(() -> temporary.get().open());
    private final Supplier<NodeExchanges> exchanges = Suppliers.memoize(this::newExchanges);
    private final Supplier<QueueMetrics> queueMetrics = Suppliers.memoize(this::newMetrics);
    private final Supplier<Duration> consumerTimeout =
            Suppliers.memoize(() -> settings().consumerTimeout());
    private volatile Reporter exchangeMetrics = List::of;
    private volatile boolean hasTemporary;

    public QueueServices(ServiceParts parts, SubscriptionFilters filters) {
        this.filters = filters;
        this.parts = parts;
        system = parts.system;
        context = parts.context;
    }

    @Override
    public List<Service<?>> services() {
        Supplier<PeerClients<ExchangeAdminClient>> peers = Suppliers.memoize(
                () -> new PeerClients<>(context.peers(system), ExchangeAdminClient::create, channel -> channel));
        return List.of(
                Service.perCaller(
                        QueueAdmin.name,
                        QueueAdmin.class,
                        caller -> new QueueAdminService(
                                queuesOf(caller), all::get, this::alter, context.metadata(), () -> parts.collected
                                        .get()
                                        .space())),
                Service.perCaller(
                        ExchangeAdmin.name,
                        ExchangeAdmin.class,
                        caller -> new ExchangeAdminService(
                                exchanges, caller.login(), node -> peers.get().of(node))));
    }

    @Override
    public List<MethodRow> rights() {
        return QueueRights.ROWS;
    }

    @Override
    public Queues queues(CallerServices caller) {
        CombinedQueues unguarded = temporary.get().open();
        return new GuardedQueues(
                unguarded,
                unguarded::generateName,
                new QueueGuard(caller.login(), parts.guards),
                consumerTimeout.get(),
                parts.collected.get().space());
    }

    @Override
    public CompletionStage<VirtualHost> open(Login login, String host, Connection connection) {
        return exchanges.get().open(login, host, connection);
    }

    @Override
    public Source<QueueFramesPart, NotUsed> servePeer(Source<QueueFramesPart, NotUsed> in) {
        return temporary.get().serve(in);
    }

    @Override
    public CompletionStage<List<Family>> metrics() {
        return queueMetrics.get().report().thenApply(families -> Stream.concat(
                        families.stream(), exchangeMetrics.report().stream())
                .toList());
    }

    @Override
    public CompletionStage<QueueCounts> counts(String queue) {
        return all.get().describe(queue).thenApply(QueueDescription::counts);
    }

    @Override
    public CompletionStage<Map<String, QueueCounts>> namedTemporaryQueues() {
        if (!hasTemporary) return completedFuture(Map.of());
        return temporary
                .get()
                .countsHere()
                .thenApply(here -> Maps.filterKeys(here, name -> !CombinedQueues.isGenerated(name)));
    }

    /** Returns the durable queues without any check of rights. */
    public DurableQueues durableQueues() {
        return durable.get();
    }

    /** Starts to forward the topics that are bound to exchanges, although no client of this node may use exchanges. */
    public void forwardBoundTopics() {
        exchanges.get().follow();
    }

    private CompletionStage<QueueInfo> alter(AlterQueueRequest request) {
        return all.get().isDurable(request.getName())
                ? durable.get().alter(request.getName(), QueueProtos.change(request))
                : all.get().alterTemporary(request);
    }

    private CallerQueues queuesOf(CallerServices caller) {
        return new CallerQueues(
                caller,
                new QueueGuard(caller.login(), parts.guards),
                () -> queues(caller),
                () -> open(caller.login(), VirtualHost.DEFAULT, Connection.ofCall(caller.caller())),
                context.metadata(),
                this::settings,
                NodeMemory.of(system),
                system.executionContext());
    }

    private DurableQueues newDurable() {
        DurableContext inside = new DurableContext(
                system,
                context.nodeId(),
                context.metadata(),
                context.controller(),
                context.leaders(),
                context.queues(),
                parts.creation,
                parts.fetch.forMembers(),
                parts.produce,
                parts.collected.get().ownClient().service(Transactions.class),
                NodeMemory.of(system),
                BackupHolds.of(system),
                () -> CoordinatedShutdown.get(system).getShutdownReason().isPresent(),
                system.executionContext(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher")),
                context::broker,
                settings());
        return new DurableQueues(
                inside, exchanges::get, (queue, message) -> temporary.get().deadLetterRefused(queue, message));
    }

    private TemporaryQueues newTemporary() {
        hasTemporary = true;
        return new TemporaryQueues(
                context.nodeId(),
                context.peers(system),
                context.metadata(),
                context.folders(),
                () -> durable.get().open(),
                exchanges::get);
    }

    private NodeExchanges newExchanges() {
        NodeExchanges created = new NodeExchanges(new ExchangeContext(
                system,
                context.nodeId(),
                context.metadata(),
                context.controller(),
                parts.securityAdmin,
                context.exchanges(),
                () -> temporary.get().open(),
                work -> durable.get().commit(work),
                () -> parts.collected.get().ownClient(),
                parts.collected,
                parts.produce,
                parts.fetch.forMembers(),
                parts.guards,
                context.folders(),
                settings(),
                filters));
        exchangeMetrics = created::report;
        return created;
    }

    private QueueMetrics newMetrics() {
        return new QueueMetrics(
                context.nodeId(),
                context.metadata(),
                name -> all.get().describe(name),
                () -> temporary.get().countsHere().thenApply(here -> List.copyOf(here.values())),
                system.settings().config().getConfig("akkord.metrics"));
    }

    private DurableSettings settings() {
        return ServiceSettings.forQueues(system.settings().config());
    }
}
