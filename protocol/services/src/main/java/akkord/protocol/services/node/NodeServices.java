package akkord.protocol.services.node;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.backup.BackupHolds;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.controller.ProducerIds;
import akkord.protocol.grpc.health.v1.Health;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.grpc.v1.BackupsClient;
import akkord.protocol.grpc.v1.Balance;
import akkord.protocol.grpc.v1.Batches;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.ClusterClient;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.ExchangeAdminClient;
import akkord.protocol.grpc.v1.Features;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.Mirrors;
import akkord.protocol.grpc.v1.MirrorsClient;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.grpc.v1.MonitorClient;
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.Payloads;
import akkord.protocol.grpc.v1.Peers;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueueAdmin;
import akkord.protocol.grpc.v1.Relay;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.grpc.v1.Security;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.grpc.v1.TopicsClient;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.queue.DurableSettings;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.security.Caller;
import akkord.protocol.security.admin.SecurityAdmin;
import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.services.access.DoorSecurity;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.access.GuardedServices;
import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.access.Logins;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.backup.BackupContext;
import akkord.protocol.services.backup.BackupsService;
import akkord.protocol.services.balance.BalanceService;
import akkord.protocol.services.broker.Broker;
import akkord.protocol.services.broker.BrokerContext;
import akkord.protocol.services.broker.ExchangeAdminService;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.Clients;
import akkord.protocol.services.client.Routing;
import akkord.protocol.services.client.SequencedWrites;
import akkord.protocol.services.cluster.ClusterService;
import akkord.protocol.services.cluster.FolderCalls;
import akkord.protocol.services.cluster.NodeConfigCalls;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.consume.ConsumeCall;
import akkord.protocol.services.consume.ConsumeContext;
import akkord.protocol.services.consume.ConsumeSettings;
import akkord.protocol.services.consume.DelayScan;
import akkord.protocol.services.consume.GroupStarts;
import akkord.protocol.services.deadletter.DeadLetterContext;
import akkord.protocol.services.deadletter.DeadLetterCopy;
import akkord.protocol.services.deadletter.DeadLetterSettings;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.feature.FeaturesService;
import akkord.protocol.services.fetch.DecodedFetch;
import akkord.protocol.services.fetch.RemoteFetch;
import akkord.protocol.services.group.GroupsService;
import akkord.protocol.services.mirror.MirrorContext;
import akkord.protocol.services.mirror.MirrorSettings;
import akkord.protocol.services.mirror.MirrorsService;
import akkord.protocol.services.monitor.MonitorContext;
import akkord.protocol.services.monitor.MonitorService;
import akkord.protocol.services.monitor.MonitorSettings;
import akkord.protocol.services.payload.PayloadsService;
import akkord.protocol.services.produce.BatchesService;
import akkord.protocol.services.produce.PeersService;
import akkord.protocol.services.produce.ProduceCall;
import akkord.protocol.services.produce.ProduceContext;
import akkord.protocol.services.produce.ProducerService;
import akkord.protocol.services.produce.Routers;
import akkord.protocol.services.produce.SequencedProduce;
import akkord.protocol.services.query.QueryContext;
import akkord.protocol.services.query.QueryService;
import akkord.protocol.services.query.QuerySettings;
import akkord.protocol.services.queue.ExchangeAccess;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.admin.QueueAdminService;
import akkord.protocol.services.queue.admin.QueueMetrics;
import akkord.protocol.services.queue.durable.DurableContext;
import akkord.protocol.services.queue.durable.DurableQueues;
import akkord.protocol.services.queue.guard.GuardedQueues;
import akkord.protocol.services.queue.temporary.CombinedQueues;
import akkord.protocol.services.queue.temporary.TemporaryQueues;
import akkord.protocol.services.registry.RegistryContext;
import akkord.protocol.services.registry.SchemasService;
import akkord.protocol.services.relay.LeaderReads;
import akkord.protocol.services.relay.RelayService;
import akkord.protocol.services.rights.MethodRights;
import akkord.protocol.services.security.SecurityCopies;
import akkord.protocol.services.security.SecurityService;
import akkord.protocol.services.sql.live.NamedQueries;
import akkord.protocol.services.topic.TopicContext;
import akkord.protocol.services.topic.TopicCreation;
import akkord.protocol.services.topic.TopicsService;
import akkord.protocol.services.transaction.OpenTransactions;
import akkord.protocol.services.transaction.TransactionsContext;
import akkord.protocol.services.transaction.TransactionsService;
import akkord.protocol.services.transaction.TransactionsSettings;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.SubscriptionGroups;
import akkord.protocol.websocket.WebSocketEndpoint;
import com.google.common.base.Suppliers;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services of one node, which all its doors but Kafka's share. A door reaches them only through a {@link Client}. Any thread. */
public final class NodeServices {

    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);

    private final ActorSystem<?> system;
    private final DoorSecurity security;
    private final LazySql sql;
    private final Logins logins;
    private final GuardedServices guarded;
    private final Clients clients;
    private final MetadataCache metadata;
    private final HealthService health;
    private final List<WebSocketEndpoint> webSockets = new CopyOnWriteArrayList<>();
    private final MonitorService monitor;
    private final MirrorsService mirrors;
    private final DeadLetters deadLetters;
    private final Supplier<SharedReader> sharedReader;
    private final SequencedWrites sequencedWrites;
    private final MqttSwitch mqtt = new MqttSwitch();
    private final DelayedRecords delayedRecords;
    private final Supplier<DurableQueues> durableQueues;
    private final Supplier<TemporaryQueues> temporaryQueues;
    private final Supplier<Broker> broker;
    private volatile Reporter exchangeMetrics = List::of;

    /** Each method of a service needs a row in {@link MethodRights}. */
    public NodeServices(ActorSystem<?> system, DoorContext context) {
        this.system = system;
        security = context.security();
        ServiceSettings settings = ServiceSettings.from(system.settings().config());
        TopicContext topics = context.forTopics(settings);
        TopicCreation creation = new TopicCreation(system, topics);
        LeaderReads leaders = new LeaderReads(context.peers(system), context.metadata());
        RemoteFetch fetch =
                new RemoteFetch(system, leaders::fetch, context.metadata(), context.leaders(), settings.fetch());
        Query query = queries(system, context, leaders);
        ConsumeCall consumer = new ConsumeCall(system, consumers(system, context, fetch.forMembers()));
        ProduceContext writing = writing(system, context, settings, creation);
        ProduceCall produce = new ProduceCall(system, writing);
        ProducerService producer = new ProducerService(produce, settings.produce());
        Batches batches =
                new BatchesService(produce, producer, writing, fetch, context.nodeId(), system.executionContext());
        GroupsService groups =
                new GroupsService(context.groups(), context.shareOffsets(), context.metadata(), context.leaders());
        Transactions transactions = transactions(system, context, groups);
        durableQueues = Suppliers.memoize(() -> new DurableQueues(
                queues(system, context, settings, creation, fetch.forMembers(), produce, transactions),
                this::exchanges,
                this::deadLetterRefused));
        temporaryQueues = Suppliers.memoize(() -> new TemporaryQueues(
                context.nodeId(),
                context.peers(system),
                context.metadata(),
                context.folders(),
                () -> durableQueues.get().open(),
                this::exchanges));
        Supplier<Queues> allQueues =
                Suppliers.memoize(() -> temporaryQueues.get().open());
        GuardContext guards = guards(system, context, settings);
        broker = Suppliers.memoize(() -> withMetrics(new Broker(new BrokerContext(
                system,
                context.nodeId(),
                context.metadata(),
                context.controller(),
                context.exchanges(),
                () -> temporaryQueues.get().open(),
                work -> durableQueues.get().commit(work),
                this::ownClient,
                guards,
                context.folders(),
                durableSettings(system, settings)))));
        Supplier<PeerClients<ExchangeAdminClient>> exchangePeers = Suppliers.memoize(
                () -> new PeerClients<>(context.peers(system), ExchangeAdminClient::create, channel -> channel));
        monitor = monitor(system, context, groups, queueMetrics(system, context, allQueues, temporaryQueues));
        sql = new LazySql(system, context, creation, this::client);
        Schemas schemas = schemas(system, context);
        mirrors = new MirrorsService(system, () -> forMirrors(system, context, settings, schemas));
        List<Service<?>> all = new ArrayList<>(List.of(
                new Service<>(Producer.name, Producer.class, producer),
                new Service<>(Batches.name, Batches.class, batches),
                new Service<>(Fetch.name, Fetch.class, new DecodedFetch(fetch)),
                new Service<>(Payloads.name, Payloads.class, new PayloadsService(context.payloads(system))),
                new Service<>(Query.name, Query.class, query),
                Service.perCaller(Sql.name, Sql.class, sql::of),
                new Service<>(Topics.name, Topics.class, topics(system, context, topics, creation)),
                new Service<>(Monitor.name, Monitor.class, monitor),
                new Service<>(Schemas.name, Schemas.class, schemas),
                new Service<>(Groups.name, Groups.class, groups),
                new Service<>(QueueAdmin.name, QueueAdmin.class, new QueueAdminService(allQueues)),
                Service.perCaller(
                        ExchangeAdmin.name,
                        ExchangeAdmin.class,
                        caller -> new ExchangeAdminService(broker, caller.login(), node -> exchangePeers
                                .get()
                                .of(node))),
                new Service<>(Transactions.name, Transactions.class, transactions),
                new Service<>(Consumer.name, Consumer.class, consumer),
                new Service<>(Security.name, Security.class, security(system, context, settings)),
                new Service<>(
                        Features.name, Features.class, new FeaturesService(context.metadata(), context.controller())),
                new Service<>(Backups.name, Backups.class, backups(system, context, settings)),
                new Service<>(Mirrors.name, Mirrors.class, mirrors),
                new Service<>(Mqtt.name, Mqtt.class, mqtt),
                new Service<>(Balance.name, Balance.class, balance(context)),
                new Service<>(Cluster.name, Cluster.class, cluster(system, context))));
        health = new HealthService(all.stream().map(Service::name).collect(Collectors.toSet()));
        all.add(new Service<>(Health.name, Health.class, health));
        all.add(new Service<>(
                Peers.name,
                Peers.class,
                new PeersService(produce, settings.produce(), NodeMemory.of(system), in -> temporaryQueues
                        .get()
                        .serve(in))));
        all.add(new Service<>(Relay.name, Relay.class, new RelayService(fetch, query, NodeMemory.of(system))));
        deadLetters = new DeadLetterCopy(letters(system, context, fetch, produce, creation));
        sequencedWrites = new SequencedProduce(produce);
        sharedReader = Suppliers.memoize(() -> new SharedReader(system, context.metadata(), ownClient(), security));
        metadata = context.metadata();
        delayedRecords = new DelayScan(context.metadata(), fetch);
        guarded = new GuardedServices(all, MethodRights.rows(), guards);
        logins = new Logins(security.listener(), context.metadata(), system.executionContext());
        clients = new Clients(
                system,
                client -> {
                    CombinedQueues unguarded = temporaryQueues.get().open();
                    return new GuardedQueues(unguarded, unguarded::generateName, client.login(), guards);
                },
                (login, host, connection) -> broker.get().open(login, host, connection));
    }

    /**
     * Logs a client in, and logs a refusal with its reason.
     *
     * @return fails with UNAUTHENTICATED, or with UNAVAILABLE if the credentials cannot be checked now
     */
    public CompletionStage<Client> logIn(LoginRequest request) {
        return logins.check(request).handle((login, failure) -> {
            if (failure == null) return client(login);
            if (GrpcStatuses.cause(failure) instanceof AuthenticationException refused)
                LOG.info("refusing the login of {}: {}", request.address().getHostAddress(), refused.reason());
            throw CallFailure.of(Logins.refusal(failure));
        });
    }

    /** For a door that authenticates every request, and so orders the checks and limits the logging itself. */
    public Logins logins() {
        return logins;
    }

    public Client client(Login login) {
        return clients.of(guarded.of(login));
    }

    /** Has the node's own rights and no quotas. For a door's stored state, and for a door that checks rights itself. */
    public Client ownClient() {
        return client(Login.permanent(Caller.node(InetAddress.getLoopbackAddress()), ""));
    }

    /** Checks no rights. */
    public SequencedWrites sequencedWrites() {
        return sequencedWrites;
    }

    /** The MQTT door gives its implementation of the service. Calls reach it behind their rows of {@link MethodRights}. */
    public void serveMqtt(Mqtt service) {
        mqtt.set(service);
    }

    /** Created at the first call. */
    public SharedReader sharedReader() {
        return sharedReader.get();
    }

    public MetadataCache metadata() {
        return metadata;
    }

    public Clients clients() {
        return clients;
    }

    public ActorSystem<?> system() {
        return system;
    }

    /** TLS, the authorizer and the quotas, for a door's sockets. */
    public DoorSecurity security() {
        return security;
    }

    /** Has the HTTP port serve a door's protocol over WebSocket. Call it while the door is prepared, before any door opens. */
    public void addWebSocket(WebSocketEndpoint endpoint) {
        webSockets.add(endpoint);
    }

    public List<WebSocketEndpoint> webSockets() {
        return List.copyOf(webSockets);
    }

    /** Checks no rights. Creates the SQL service. */
    public NamedQueries liveQueries() {
        return sql.service().named();
    }

    /** Checks no rights. */
    public MirrorsService mirrors() {
        return mirrors;
    }

    /** Each result has its own turn for rules that go round robin. */
    public Routing routing() {
        Routers routers = new Routers(partition -> false);
        return (topic, record) -> routers.of(topic).applyAsInt(record);
    }

    public HealthService health() {
        return health;
    }

    /** Checks no rights. The node uses it to start the sampling of metrics. */
    public MonitorService monitor() {
        return monitor;
    }

    /** Writes dead letters with the same fetch and produce services that clients use. Works while the doors are closed. */
    public DeadLetters deadLetters() {
        return deadLetters;
    }

    /** Reads delay headers for the keepers of share groups. Checks no rights. */
    public DelayedRecords delayedRecords() {
        return delayedRecords;
    }

    /** Checks no rights. Built at the first call, so that a node without queues loads none of their classes. */
    public DurableQueues durableQueues() {
        return durableQueues.get();
    }

    /** Starts to forward the topics that are bound to exchanges, although no client of this node may use exchanges. */
    public void forwardBoundTopics() {
        broker.get().follow();
    }

    private Broker withMetrics(Broker created) {
        exchangeMetrics = created::report;
        return created;
    }

    private void deadLetterRefused(QueueInfo queue, QueueMessage message) {
        temporaryQueues.get().deadLetterRefused(queue, message);
    }

    private ExchangeAccess exchanges() {
        return broker.get();
    }

    private static DurableContext queues(
            ActorSystem<?> system,
            DoorContext context,
            ServiceSettings settings,
            TopicCreation creation,
            Fetch fetch,
            ProduceCall produce,
            Transactions transactions) {
        return new DurableContext(
                context.nodeId(),
                context.metadata(),
                context.controller(),
                context.leaders(),
                context.queues(),
                creation,
                fetch,
                produce::produceNumbered,
                transactions,
                NodeMemory.of(system),
                BackupHolds.of(system),
                () -> CoordinatedShutdown.get(system).getShutdownReason().isPresent(),
                system.executionContext(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher")),
                durableSettings(system, settings));
    }

    public DurableSettings durableSettings() {
        return durableSettings(system, ServiceSettings.from(system.settings().config()));
    }

    private static DurableSettings durableSettings(ActorSystem<?> system, ServiceSettings settings) {
        return DurableSettings.from(
                system.settings().config().getConfig("akkord.queue"),
                settings.fetch().batchDecompressedBytesMax());
    }

    private static GuardContext guards(ActorSystem<?> system, DoorContext context, ServiceSettings settings) {
        return new GuardContext(
                context.security().authorizer(),
                context.security().quotas(),
                context.metadata(),
                system.executionContext(),
                settings.recheckInterval(),
                settings.quotaWaitMax());
    }

    private static Topics topics(
            ActorSystem<?> system, DoorContext context, TopicContext topics, TopicCreation creation) {
        PeerClients<TopicsClient> peers =
                new PeerClients<>(context.peers(system), TopicsClient::create, channel -> channel);
        return new TopicsService(topics, creation, peers::of);
    }

    private static Cluster cluster(ActorSystem<?> system, DoorContext context) {
        PeerClients<ClusterClient> peers =
                new PeerClients<>(context.peers(system), ClusterClient::create, channel -> channel);
        return new ClusterService(
                context.forCluster(),
                new NodeConfigCalls(context.forCluster(), context.settings().file(), peers::of));
    }

    private static Schemas schemas(ActorSystem<?> system, DoorContext context) {
        return new SchemasService(RegistryContext.of(
                context.schemas(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.schema-registry-dispatcher")),
                NodeMemory.of(system),
                system.settings().config()));
    }

    private static Backups backups(ActorSystem<?> system, DoorContext context, ServiceSettings settings) {
        TopicConfigs configs = new TopicConfigs(context.settings());
        return new BackupsService(
                system,
                new BackupContext(
                        context.nodeId(),
                        context.metadata(),
                        context.controller(),
                        context.partitions(),
                        context.leaders(),
                        context.groups(),
                        context.shareOffsets(),
                        context.transactions(),
                        context.queues(),
                        new PeerClients<>(context.peers(system), BackupsClient::create, channel -> channel),
                        new SecurityCopies(securityAdmin(context, settings)),
                        context.broker().requestBytesMax(),
                        topic -> configs.of(topic).cleanupPolicy().compacts()
                                || topic.config().containsKey(QueueConfig.KEY)));
    }

    private static MirrorContext forMirrors(
            ActorSystem<?> system, DoorContext context, ServiceSettings settings, Schemas schemas) {
        PeerClients<MirrorsClient> peers = new PeerClients<>(
                context.peers(system),
                MirrorsClient::create,
                channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        return new MirrorContext(
                context.nodeId(),
                context.metadata(),
                context.controller(),
                context.leaders(),
                context.settings(),
                context.groups(),
                securityAdmin(context, settings),
                schemas,
                context.events(),
                NodeMemory.of(system),
                peers::of,
                MirrorSettings.from(system.settings().config(), NodeMemory.of(system)));
    }

    private static Balance balance(DoorContext context) {
        return new BalanceService(
                context.metadata(),
                context.controller(),
                context.balance(),
                context.settings().file());
    }

    private static DeadLetterContext letters(
            ActorSystem<?> system, DoorContext context, Fetch fetch, ProduceCall produce, TopicCreation creation) {
        TopicConfigs configs = new TopicConfigs(context.settings());
        return new DeadLetterContext(
                context.metadata(),
                context::broker,
                groups(context),
                fetch,
                produce::produce,
                creation::orExisting,
                topic -> configs.of(topic).maxMessageBytes(),
                system.executionContext(),
                DeadLetterSettings.from(system.settings().config().getConfig("akkord.grpc.dead-letters")));
    }

    private static Transactions transactions(ActorSystem<?> system, DoorContext context, GroupsService groups) {
        TransactionsSettings settings =
                TransactionsSettings.from(system.settings().config().getConfig("akkord.grpc.transactions"));
        TransactionsContext inside = new TransactionsContext(
                context.transactions(),
                context.groups(),
                context.metadata(),
                position -> groups.toCommit(
                        position.getTopic(), position.getPartition(), position.getOffset(), position.getMetadata()),
                settings);
        return new TransactionsService(
                inside, new OpenTransactions(context.peers(system), context.leaders(), context.transactions()));
    }

    private static Security security(ActorSystem<?> system, DoorContext context, ServiceSettings settings) {
        return new SecurityService(
                securityAdmin(context, settings),
                context.metadata(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher")));
    }

    private static SecurityAdmin securityAdmin(DoorContext context, ServiceSettings settings) {
        return new SecurityAdmin(
                context.controller(),
                context.metadata(),
                context.security().authorizer(),
                settings.topicServesWithin());
    }

    private static GroupConfigs groups(DoorContext context) {
        return GroupConfigs.over(
                context::broker, group -> context.metadata().image().groupConfig(group));
    }

    private static ConsumeContext consumers(ActorSystem<?> system, DoorContext context, Fetch fetch) {
        ConsumeSettings settings =
                ConsumeSettings.from(system.settings().config().getConfig("akkord.grpc.consume"));
        GroupConfigs configs = groups(context);
        GroupStarts starts =
                group -> GroupStarts.parse(configs.of(group).text(GroupStarts.SETTING), System.currentTimeMillis());
        Predicate<String> uncommitted = group -> SubscriptionGroups.readsUncommitted(group, configs.of(group));
        return new ConsumeContext(
                context.groups(), context.shares(), starts, uncommitted, context.metadata(), fetch, settings);
    }

    private static Supplier<QueueMetrics> queueMetrics(
            ActorSystem<?> system, DoorContext context, Supplier<Queues> all, Supplier<TemporaryQueues> temporary) {
        return Suppliers.memoize(() -> new QueueMetrics(
                context.nodeId(),
                context.metadata(),
                name -> all.get().describe(name),
                () -> temporary.get().countsHere(),
                system.settings().config().getConfig("akkord.metrics")));
    }

    private MonitorService monitor(
            ActorSystem<?> system, DoorContext context, GroupsService groups, Supplier<QueueMetrics> queues) {
        PeerClients<MonitorClient> peers = new PeerClients<>(
                context.peers(system),
                MonitorClient::create,
                channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        TopicConfigs configs = new TopicConfigs(context.settings());
        return new MonitorService(
                new MonitorContext(
                        context.nodeId(),
                        context.version(),
                        context.partitions(),
                        context.metadata(),
                        topic -> configs.of(topic).minInsyncReplicas(),
                        new FolderCalls(context.forCluster())::disks,
                        () -> context.groups().listHere(),
                        groups::describe,
                        peers::of,
                        system.dispatchers().lookup(DispatcherSelector.fromConfig(MonitorService.DISPATCHER)),
                        MonitorSettings.from(system.settings().config().getConfig("akkord.metrics"))),
                () -> queues.get().report().thenApply(families -> Stream.concat(
                                families.stream(), exchangeMetrics.report().stream())
                        .toList()));
    }

    private static Query queries(ActorSystem<?> system, DoorContext context, LeaderReads leaders) {
        return new QueryService(new QueryContext(
                context.leaders(),
                context.metadata(),
                leaders::query,
                RemoteFetch::failure,
                context.payloads(system),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.query-dispatcher")),
                QuerySettings.from(system.settings().config().getConfig("akkord.grpc"))));
    }

    private static ProduceContext writing(
            ActorSystem<?> system, DoorContext context, ServiceSettings settings, TopicCreation creation) {
        return new ProduceContext(
                context.metadata(),
                context.leaders(),
                creation,
                new TopicConfigs(context.settings()),
                new ProducerIds(context.nodeId(), context.controller()),
                context.peers(system),
                context.payloads(system),
                settings.produce());
    }
}
