package akkord.protocol.services.wiring;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.grpc.v1.BackupsClient;
import akkord.protocol.grpc.v1.Balance;
import akkord.protocol.grpc.v1.Batches;
import akkord.protocol.grpc.v1.ClientAdmin;
import akkord.protocol.grpc.v1.ClientAdminClient;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.ClusterClient;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.Features;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.grpc.v1.MonitorClient;
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.OrderedKeys;
import akkord.protocol.grpc.v1.Payloads;
import akkord.protocol.grpc.v1.Peers;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.Relay;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.grpc.v1.Security;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.grpc.v1.TopicsClient;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.roster.ClientRoster;
import akkord.protocol.security.Caller;
import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.backup.BackupContext;
import akkord.protocol.services.backup.BackupsService;
import akkord.protocol.services.balance.BalanceService;
import akkord.protocol.services.client.Clients;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.cluster.ClusterService;
import akkord.protocol.services.cluster.FolderCalls;
import akkord.protocol.services.cluster.NodeConfigCalls;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.consume.ConsumeCall;
import akkord.protocol.services.consume.ConsumeContext;
import akkord.protocol.services.consume.ConsumeSettings;
import akkord.protocol.services.consume.DelayScan;
import akkord.protocol.services.consume.GroupStarts;
import akkord.protocol.services.deadletter.DeadLetterContext;
import akkord.protocol.services.deadletter.DeadLetterCopy;
import akkord.protocol.services.deadletter.DeadLetterSettings;
import akkord.protocol.services.feature.FeaturesService;
import akkord.protocol.services.fetch.DecodedFetch;
import akkord.protocol.services.fetch.RemoteFetch;
import akkord.protocol.services.group.GroupsService;
import akkord.protocol.services.monitor.MonitorContext;
import akkord.protocol.services.monitor.MonitorService;
import akkord.protocol.services.monitor.MonitorSettings;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.services.node.ServiceModule;
import akkord.protocol.services.order.KeyKeepers;
import akkord.protocol.services.order.KeyReader;
import akkord.protocol.services.order.OrderedKeysService;
import akkord.protocol.services.payload.PayloadsService;
import akkord.protocol.services.produce.BatchesService;
import akkord.protocol.services.produce.PeersService;
import akkord.protocol.services.produce.ProduceCall;
import akkord.protocol.services.produce.ProducerService;
import akkord.protocol.services.query.QueryContext;
import akkord.protocol.services.query.QueryService;
import akkord.protocol.services.query.QuerySettings;
import akkord.protocol.services.relay.LeaderReads;
import akkord.protocol.services.relay.RelayService;
import akkord.protocol.services.rights.MethodRights;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.roster.ClientAdminService;
import akkord.protocol.services.security.SecurityCopies;
import akkord.protocol.services.security.SecurityService;
import akkord.protocol.services.security.SpaceRuleRemoval;
import akkord.protocol.services.topic.TopicContext;
import akkord.protocol.services.topic.TopicCreation;
import akkord.protocol.services.topic.TopicsService;
import akkord.protocol.services.transaction.OpenTransactions;
import akkord.protocol.services.transaction.TransactionsContext;
import akkord.protocol.services.transaction.TransactionsService;
import akkord.protocol.services.transaction.TransactionsSettings;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.RecordKeys;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The services of this module: records, topics, groups, transactions, schemas and the cluster. Its own methods check no rights. */
public final class CoreServices implements ServiceModule {

    private final ServiceParts parts;
    private final ActorSystem<?> system;
    private final DoorContext context;
    private final QueueModule queues;
    private final GroupsService groups;
    private final MonitorService monitor;
    private final Backups backups;

    public CoreServices(ServiceParts parts, QueueModule queues) {
        this.parts = parts;
        system = parts.system;
        context = parts.context;
        this.queues = queues;
        groups = new GroupsService(
                context.groups(), context.shareOffsets(), context.metadata(), context.leaders(), parts.offsetEpochs);
        monitor = newMonitor();
        backups = newBackups();
    }

    /** Collects these services, those of the queues and those of {@code others} for the doors. */
    public OwnServices collect(ServiceModule... others) {
        List<ServiceModule> all =
                Stream.concat(Stream.of(this, queues), Stream.of(others)).toList();
        Clients clients = new Clients(system, context.metadata(), queues::queues, queues);
        return new OwnServices(system, context, all, parts.guards, clients, parts.produce, parts.ownFetch);
    }

    @Override
    public List<Service<?>> services() {
        RemoteFetch fetch = parts.fetch;
        QueryService query = queries(parts.leaders);
        ProducerService producer = new ProducerService(parts.produce, parts.settings.produce());
        Batches batches = new BatchesService(
                parts.produce, producer, parts.writing, fetch, context.nodeId(), system.executionContext());
        Peers peers =
                new PeersService(parts.produce, parts.settings.produce(), NodeMemory.of(system), queues::servePeer);
        return List.of(
                new Service<>(Producer.name, Producer.class, producer),
                new Service<>(Batches.name, Batches.class, batches),
                Service.<Fetch>perCaller(
                        Fetch.name,
                        Fetch.class,
                        client -> new DecodedFetch(client.login().isOwn() ? parts.ownFetch : fetch)),
                new Service<>(Payloads.name, Payloads.class, new PayloadsService(context.payloads(system))),
                Service.<Query>perCaller(Query.name, Query.class, client -> query.of(client.caller())),
                new Service<>(Topics.name, Topics.class, topics(context.forTopics(parts.settings), parts.creation)),
                new Service<>(Monitor.name, Monitor.class, monitor),
                new Service<>(ClientAdmin.name, ClientAdmin.class, clientAdmin()),
                new Service<>(Schemas.name, Schemas.class, parts.schemas),
                new Service<>(Groups.name, Groups.class, groups),
                new Service<>(OrderedKeys.name, OrderedKeys.class, orderedKeys()),
                new Service<>(Transactions.name, Transactions.class, transactions()),
                new Service<>(Consumer.name, Consumer.class, new ConsumeCall(system, consumers(fetch.forMembers()))),
                Service.perCaller(Security.name, Security.class, client -> security(client.caller())),
                new Service<>(
                        Features.name, Features.class, new FeaturesService(context.metadata(), context.controller())),
                new Service<>(Backups.name, Backups.class, backups),
                new Service<>(Balance.name, Balance.class, balance()),
                new Service<>(Cluster.name, Cluster.class, cluster()),
                new Service<>(Peers.name, Peers.class, peers),
                new Service<>(
                        Relay.name,
                        Relay.class,
                        new RelayService(
                                fetch,
                                parts.ownFetch,
                                query.of(Caller.node(InetAddress.getLoopbackAddress())),
                                NodeMemory.of(system))));
    }

    @Override
    public List<MethodRow> rights() {
        return MethodRights.rows();
    }

    public MonitorService monitor() {
        return monitor;
    }

    public Backups backups() {
        return backups;
    }

    /** Creates the writer of share groups' dead letters. It works while the doors are closed. */
    public DeadLetters deadLetters() {
        return new DeadLetterCopy(letters(parts.fetch, parts.produce, parts.creation));
    }

    /** Creates the reader of delay headers for the keepers of share groups. */
    public DelayedRecords delayedRecords() {
        return new DelayScan(context.metadata(), parts.fetch);
    }

    /** Creates the reader of ordering keys for the keepers of share groups. */
    public RecordKeys recordKeys() {
        return new KeyReader(context.metadata(), parts.fetch.forMembers());
    }

    private Topics topics(TopicContext topics, TopicCreation creation) {
        PeerClients<TopicsClient> peers =
                new PeerClients<>(context.peers(system), TopicsClient::create, channel -> channel);
        return new TopicsService(system, topics, creation, peers::of);
    }

    private ClientAdmin clientAdmin() {
        PeerClients<ClientAdminClient> peers =
                new PeerClients<>(context.peers(system), ClientAdminClient::create, channel -> channel);
        return new ClientAdminService(
                context.nodeId(), ClientRoster.of(system), context.metadata(), peers::of, system.executionContext());
    }

    private Cluster cluster() {
        PeerClients<ClusterClient> peers =
                new PeerClients<>(context.peers(system), ClusterClient::create, channel -> channel);
        return new ClusterService(
                context.forCluster(),
                new NodeConfigCalls(context.forCluster(), context.settings().file(), peers::of));
    }

    private Backups newBackups() {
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
                        parts.offsetEpochs,
                        context.shareOffsets(),
                        context.transactions(),
                        context.queues(),
                        new PeerClients<>(context.peers(system), BackupsClient::create, channel -> channel),
                        new SecurityCopies(parts.securityAdmin),
                        parts.auditTopic,
                        context.broker().requestBytesMax(),
                        topic -> configs.of(topic).cleanupPolicy().compacts()
                                || topic.config().containsKey(QueueConfig.KEY),
                        context.settings()));
    }

    private Balance balance() {
        return new BalanceService(
                context.metadata(),
                context.controller(),
                context.balance(),
                context.settings().file());
    }

    private DeadLetterContext letters(Fetch fetch, ProduceCall produce, TopicCreation creation) {
        TopicConfigs configs = new TopicConfigs(context.settings());
        return new DeadLetterContext(
                context.metadata(),
                context::broker,
                groups(),
                fetch,
                produce,
                creation::orExisting,
                topic -> configs.of(topic).maxMessageBytes(),
                system.executionContext(),
                DeadLetterSettings.from(system.settings().config().getConfig("akkord.grpc.dead-letters")));
    }

    private Transactions transactions() {
        TransactionsSettings settings =
                TransactionsSettings.from(system.settings().config().getConfig("akkord.grpc.transactions"));
        TransactionsContext inside = new TransactionsContext(
                context.transactions(),
                context.groups(),
                context.metadata(),
                position -> groups.toCommit(
                        position.getTopic(), position.getPartition(), EpochOffset.of(position), position.getMetadata()),
                parts.offsetEpochs,
                settings);
        return new TransactionsService(
                inside, new OpenTransactions(context.peers(system), context.leaders(), context.transactions()));
    }

    private OrderedKeys orderedKeys() {
        return new OrderedKeysService(
                new KeyKeepers(
                        context.metadata(),
                        groups(),
                        context.shareOffsets(),
                        context.shares(),
                        context.queues(),
                        system.executionContext()),
                new KeyReader(context.metadata(), parts.fetch.forMembers()),
                context.controller());
    }

    private Security security(Caller caller) {
        return new SecurityService(
                caller,
                context.security(),
                parts.securityAdmin,
                context.metadata(),
                new SpaceRuleRemoval(
                        context.metadata(),
                        () -> parts.collected.get().ownClient().service(Mqtt.class)),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher")));
    }

    private GroupConfigs groups() {
        return GroupConfigs.over(
                context::broker, group -> context.metadata().image().groupConfig(group));
    }

    private ConsumeContext consumers(Fetch fetch) {
        ConsumeSettings settings =
                ConsumeSettings.from(system.settings().config().getConfig("akkord.grpc.consume"));
        GroupConfigs configs = groups();
        GroupStarts starts =
                group -> GroupStarts.parse(configs.of(group).text(GroupStarts.SETTING), System.currentTimeMillis());
        Predicate<String> uncommitted = group -> configs.of(group).readsUncommitted();
        return new ConsumeContext(
                context.groups(), context.shares(), starts, uncommitted, context.metadata(), fetch, settings);
    }

    private QueryService queries(LeaderReads leaders) {
        return new QueryService(new QueryContext(
                NodeMemory.of(system),
                context.leaders(),
                context.metadata(),
                leaders::query,
                RemoteFetch::failure,
                context.payloads(system),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.query-dispatcher")),
                QuerySettings.from(system.settings().config().getConfig("akkord.grpc"))));
    }

    private MonitorService newMonitor() {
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
                        () -> NodeMemory.of(system).available(Pool.IN_FLIGHT) <= 0,
                        () -> context.groups().listHere(),
                        groups::describe,
                        group -> context.groups().storedVersion(group),
                        peers::of,
                        system.dispatchers().lookup(DispatcherSelector.fromConfig(MonitorService.DISPATCHER)),
                        MonitorSettings.from(system.settings().config().getConfig("akkord.metrics"))),
                queues);
    }
}
