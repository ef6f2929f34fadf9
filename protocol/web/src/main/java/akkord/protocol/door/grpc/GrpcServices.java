package akkord.protocol.door.grpc;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.grpc.javadsl.ServerReflection;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.controller.ProducerIds;
import akkord.protocol.grpc.health.v1.Health;
import akkord.protocol.grpc.health.v1.HealthHandlerFactory;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.grpc.v1.BackupsHandlerFactory;
import akkord.protocol.grpc.v1.Balance;
import akkord.protocol.grpc.v1.BalanceHandlerFactory;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.ClusterClient;
import akkord.protocol.grpc.v1.ClusterHandlerFactory;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.ConsumerHandlerFactory;
import akkord.protocol.grpc.v1.Features;
import akkord.protocol.grpc.v1.FeaturesHandlerFactory;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchHandlerFactory;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.GroupsHandlerFactory;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.grpc.v1.MonitorClient;
import akkord.protocol.grpc.v1.MonitorHandlerFactory;
import akkord.protocol.grpc.v1.Peers;
import akkord.protocol.grpc.v1.PeersHandlerFactory;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.ProducerHandlerFactory;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryClient;
import akkord.protocol.grpc.v1.QueryHandlerFactory;
import akkord.protocol.grpc.v1.Security;
import akkord.protocol.grpc.v1.SecurityHandlerFactory;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.grpc.v1.TopicsClient;
import akkord.protocol.grpc.v1.TopicsHandlerFactory;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.grpc.v1.TransactionsHandlerFactory;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.security.admin.SecurityAdmin;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.backup.BackupContext;
import akkord.protocol.services.backup.BackupsService;
import akkord.protocol.services.balance.BalanceService;
import akkord.protocol.services.cluster.ClusterService;
import akkord.protocol.services.cluster.FolderCalls;
import akkord.protocol.services.cluster.NodeConfigCalls;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.consume.ConsumeCall;
import akkord.protocol.services.consume.ConsumeContext;
import akkord.protocol.services.consume.ConsumeSettings;
import akkord.protocol.services.consume.GroupStarts;
import akkord.protocol.services.deadletter.DeadLetterContext;
import akkord.protocol.services.deadletter.DeadLetterCopy;
import akkord.protocol.services.deadletter.DeadLetterSettings;
import akkord.protocol.services.feature.FeaturesService;
import akkord.protocol.services.fetch.RemoteFetch;
import akkord.protocol.services.group.GroupsService;
import akkord.protocol.services.monitor.MonitorContext;
import akkord.protocol.services.monitor.MonitorService;
import akkord.protocol.services.monitor.MonitorSettings;
import akkord.protocol.services.produce.PeersService;
import akkord.protocol.services.produce.ProduceCall;
import akkord.protocol.services.produce.ProduceContext;
import akkord.protocol.services.produce.ProducerService;
import akkord.protocol.services.query.QueryContext;
import akkord.protocol.services.query.QueryService;
import akkord.protocol.services.query.QuerySettings;
import akkord.protocol.services.security.SecurityService;
import akkord.protocol.services.topic.TopicContext;
import akkord.protocol.services.topic.TopicCreation;
import akkord.protocol.services.topic.TopicsService;
import akkord.protocol.services.transaction.OpenTransactions;
import akkord.protocol.services.transaction.TransactionsContext;
import akkord.protocol.services.transaction.TransactionsService;
import akkord.protocol.services.transaction.TransactionsSettings;
import akkord.protocol.share.DeadLetters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The table of every service the door offers. */
final class GrpcServices {

    /** What may wait here of each partition that another node looks through; there may be many. */
    private static final int QUERY_WINDOW_BYTES = 64 << 10;

    private GrpcServices() {}

    /** @param letters writes dead letters with the same fetch and produce that clients are served with */
    record Services(
            List<ServiceRow<?>> rows,
            Function<HttpRequest, CompletionStage<HttpResponse>> reflection,
            HealthService health,
            DeadLetters letters,
            MonitorService monitor) {}

    /** Each method of these needs a row in {@code MethodRights}. */
    static Services create(ActorSystem<?> system, DoorContext context, DoorSettings settings) {
        TopicContext topics = context.forTopics(settings);
        TopicCreation creation = new TopicCreation(system, topics);
        RemoteFetch fetch =
                new RemoteFetch(context.peers(system), context.metadata(), context.leaders(), settings.fetch());
        ConsumeCall consumer = new ConsumeCall(system, consumers(system, context, fetch.forMembers()));
        ProduceCall produce = new ProduceCall(system, writing(system, context, settings, creation));
        GroupsService groups =
                new GroupsService(context.groups(), context.shareOffsets(), context.metadata(), context.leaders());
        MonitorService monitor = monitor(system, context, groups);
        List<ServiceRow<?>> rows = new ArrayList<>(List.of(
                new ServiceRow<>(
                        Producer.description,
                        Producer.class,
                        new ProducerService(produce, settings.produce()),
                        ProducerHandlerFactory::create),
                new ServiceRow<>(Fetch.description, Fetch.class, fetch, FetchHandlerFactory::create),
                new ServiceRow<>(Query.description, Query.class, queries(system, context), QueryHandlerFactory::create),
                new ServiceRow<>(
                        Topics.description,
                        Topics.class,
                        topics(system, context, topics, creation),
                        TopicsHandlerFactory::create),
                new ServiceRow<>(Monitor.description, Monitor.class, monitor, MonitorHandlerFactory::create),
                new ServiceRow<>(Groups.description, Groups.class, groups, GroupsHandlerFactory::create),
                new ServiceRow<>(
                        Transactions.description,
                        Transactions.class,
                        transactions(system, context, groups),
                        TransactionsHandlerFactory::create),
                new ServiceRow<>(Consumer.description, Consumer.class, consumer, ConsumerHandlerFactory::create),
                new ServiceRow<>(
                        Security.description,
                        Security.class,
                        security(system, context, settings),
                        SecurityHandlerFactory::create),
                new ServiceRow<>(
                        Features.description,
                        Features.class,
                        new FeaturesService(context.metadata(), context.controller()),
                        FeaturesHandlerFactory::create),
                new ServiceRow<>(
                        Backups.description, Backups.class, backups(system, context), BackupsHandlerFactory::create),
                new ServiceRow<>(Balance.description, Balance.class, balance(context), BalanceHandlerFactory::create),
                new ServiceRow<>(
                        Cluster.description, Cluster.class, cluster(system, context), ClusterHandlerFactory::create)));
        HealthService health = new HealthService(
                rows.stream().map(row -> row.description().name()).collect(Collectors.toSet()));
        rows.add(new ServiceRow<>(Health.description, Health.class, health, HealthHandlerFactory::create));
        var reflection = ServerReflection.create(
                rows.stream().map(ServiceRow::description).toList(), system);
        // not shown to clients
        rows.add(new ServiceRow<>(
                Peers.description,
                Peers.class,
                new PeersService(produce, settings.produce(), NodeMemory.of(system)),
                PeersHandlerFactory::create));
        return new Services(
                List.copyOf(rows),
                reflection,
                health,
                new DeadLetterCopy(letters(system, context, fetch, produce, creation)),
                monitor);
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

    private static Backups backups(ActorSystem<?> system, DoorContext context) {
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
                        topic -> configs.of(topic).cleanupPolicy().compacts()));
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

    private static Security security(ActorSystem<?> system, DoorContext context, DoorSettings settings) {
        return new SecurityService(
                new SecurityAdmin(
                        context.controller(),
                        context.metadata(),
                        context.security().authorizer(),
                        settings.topicServesWithin()),
                context.metadata(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.door-dispatcher")));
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
        Predicate<String> uncommitted =
                group -> configs.of(group).text("share.isolation.level").equals("read_uncommitted");
        return new ConsumeContext(
                context.groups(), context.shares(), starts, uncommitted, context.metadata(), fetch, settings);
    }

    private static MonitorService monitor(ActorSystem<?> system, DoorContext context, GroupsService groups) {
        PeerClients<MonitorClient> peers = new PeerClients<>(
                context.peers(system),
                MonitorClient::create,
                channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        TopicConfigs configs = new TopicConfigs(context.settings());
        return new MonitorService(new MonitorContext(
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
                MonitorSettings.from(system.settings().config().getConfig("akkord.metrics"))));
    }

    private static Query queries(ActorSystem<?> system, DoorContext context) {
        PeerClients<QueryClient> peers = new PeerClients<>(
                context.peers(system), QueryClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE)
                        .flowControlWindow(QUERY_WINDOW_BYTES));
        return new QueryService(new QueryContext(
                context.leaders(),
                context.metadata(),
                peers::of,
                RemoteFetch::failure,
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.query-dispatcher")),
                QuerySettings.from(system.settings().config().getConfig("akkord.grpc"))));
    }

    private static ProduceContext writing(
            ActorSystem<?> system, DoorContext context, DoorSettings settings, TopicCreation creation) {
        return new ProduceContext(
                context.metadata(),
                context.leaders(),
                creation,
                new TopicConfigs(context.settings()),
                new ProducerIds(context.nodeId(), context.controller()),
                context.peers(system),
                settings.produce());
    }
}
