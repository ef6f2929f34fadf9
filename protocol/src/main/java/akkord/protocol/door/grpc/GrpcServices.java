package akkord.protocol.door.grpc;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.grpc.Trailers;
import akka.grpc.javadsl.ServerReflection;
import akka.grpc.javadsl.ServiceHandler;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.javadsl.Source;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.door.grpc.backup.BackupContext;
import akkord.protocol.door.grpc.backup.BackupsService;
import akkord.protocol.door.grpc.balance.BalanceService;
import akkord.protocol.door.grpc.consume.ConsumeCall;
import akkord.protocol.door.grpc.consume.ConsumeContext;
import akkord.protocol.door.grpc.consume.ConsumeSettings;
import akkord.protocol.door.grpc.consume.GroupStarts;
import akkord.protocol.door.grpc.deadletter.DeadLetterContext;
import akkord.protocol.door.grpc.deadletter.DeadLetterCopy;
import akkord.protocol.door.grpc.deadletter.DeadLetterSettings;
import akkord.protocol.door.grpc.feature.FeaturesService;
import akkord.protocol.door.grpc.query.QueryContext;
import akkord.protocol.door.grpc.query.QueryService;
import akkord.protocol.door.grpc.query.QuerySettings;
import akkord.protocol.door.grpc.transaction.OpenTransactions;
import akkord.protocol.door.grpc.transaction.TransactionsContext;
import akkord.protocol.door.grpc.transaction.TransactionsService;
import akkord.protocol.door.grpc.transaction.TransactionsSettings;
import akkord.protocol.grpc.health.v1.Health;
import akkord.protocol.grpc.health.v1.HealthHandlerFactory;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.grpc.v1.BackupsHandlerFactory;
import akkord.protocol.grpc.v1.Balance;
import akkord.protocol.grpc.v1.BalanceHandlerFactory;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.ClusterHandlerFactory;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.ConsumerHandlerFactory;
import akkord.protocol.grpc.v1.Features;
import akkord.protocol.grpc.v1.FeaturesHandlerFactory;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchHandlerFactory;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.GroupsHandlerFactory;
import akkord.protocol.grpc.v1.Peers;
import akkord.protocol.grpc.v1.PeersHandlerFactory;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.ProducerHandlerFactory;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryClient;
import akkord.protocol.grpc.v1.QueryHandlerFactory;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.grpc.v1.TopicsHandlerFactory;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.grpc.v1.TransactionsHandlerFactory;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.ShareOffsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The table of every service the door offers. */
final class GrpcServices {

    /** What may wait here of each partition that another node looks through; there may be many. */
    private static final int QUERY_WINDOW_BYTES = 64 << 10;

    private GrpcServices() {}

    static HealthService health() {
        return new HealthService(Set.of(
                Topics.name,
                Producer.name,
                Fetch.name,
                Query.name,
                Groups.name,
                Consumer.name,
                Transactions.name,
                Balance.name,
                Features.name,
                Backups.name,
                Cluster.name));
    }

    /** @param letters writes dead letters with the same fetch and produce that clients are served with */
    record Services(Function<HttpRequest, CompletionStage<HttpResponse>> handler, DeadLetters letters) {}

    static Services create(ActorSystem<?> system, DoorContext context, DoorSettings settings, HealthService health) {
        akka.japi.Function<akka.actor.ActorSystem, akka.japi.Function<Throwable, Trailers>> failures =
                ignored -> GrpcStatuses::trailers;
        TopicCreation creation = new TopicCreation(system, context, settings);
        RemoteFetch everywhere = everywhere(system, context, settings);
        Fetch fetch = fetch(everywhere::fetch, everywhere::fetchStream);
        ConsumeCall consumer = new ConsumeCall(system, consumers(system, context, everywhere.forMembers()));
        ProduceCall produce = new ProduceCall(system, context, settings, creation);
        GroupsService groups = new GroupsService(context);
        var handler = ServiceHandler.concatOrNotFound(
                ProducerHandlerFactory.create(producer(produce, settings), failures, system),
                PeersHandlerFactory.create(peers(produce, settings), failures, system),
                FetchHandlerFactory.create(fetch, failures, system),
                QueryHandlerFactory.create(queries(system, context), failures, system),
                TopicsHandlerFactory.create(new TopicsService(context, creation), failures, system),
                GroupsHandlerFactory.create(groups, failures, system),
                TransactionsHandlerFactory.create(transactions(system, context, groups), failures, system),
                ConsumerHandlerFactory.create(consumer, failures, system),
                ClusterHandlerFactory.create(new ClusterService(context), failures, system),
                FeaturesHandlerFactory.create(
                        new FeaturesService(context.metadata(), context.controller()), failures, system),
                BackupsHandlerFactory.create(backups(system, context), failures, system),
                BalanceHandlerFactory.create(
                        new BalanceService(
                                context.metadata(),
                                context.controller(),
                                context.balance(),
                                context.settings().file()),
                        failures,
                        system),
                HealthHandlerFactory.create(health, failures, system),
                ServerReflection.create(
                        List.of(
                                Producer.description,
                                Fetch.description,
                                Query.description,
                                Topics.description,
                                Groups.description,
                                Transactions.description,
                                Consumer.description,
                                Cluster.description,
                                Balance.description,
                                Features.description,
                                Backups.description,
                                Health.description),
                        system));
        return new Services(handler, new DeadLetterCopy(letters(system, context, fetch, produce, creation)));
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
                position -> groups.toCommit(position.getTopic(), position.getPartition(), position.getOffset()),
                settings);
        return new TransactionsService(
                inside, new OpenTransactions(system, new LocalLeaders(context), context.transactions()));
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
                        new LocalLeaders(context),
                        context.groups(),
                        new ShareOffsets(context::groups, context::shares),
                        context.transactions(),
                        topic -> configs.of(topic).cleanupPolicy().compacts()));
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

    private static Query queries(ActorSystem<?> system, DoorContext context) {
        PeerClients<QueryClient> peers = new PeerClients<>(
                system, QueryClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE)
                        .flowControlWindow(QUERY_WINDOW_BYTES));
        return new QueryService(new QueryContext(
                new LocalLeaders(context),
                peers::of,
                failure -> GrpcStatuses.failure(RemoteFetch.why(GrpcStatuses.cause(failure))),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.query-dispatcher")),
                QuerySettings.from(system.settings().config().getConfig("akkord.grpc"))));
    }

    private static Peers peers(ProduceCall produce, DoorSettings settings) {
        InFlightBytes inFlight = new InFlightBytes(settings.produceInFlightBytesMax(), settings.produceWaitingMax());
        return new PeersService(produce, inFlight, settings.produceWaitingMax());
    }

    private static Producer producer(ProduceCall produce, DoorSettings settings) {
        InFlightBytes inFlight = new InFlightBytes(settings.produceInFlightBytesMax(), settings.produceWaitingMax());
        ProduceStreamCall stream = new ProduceStreamCall(produce, inFlight, settings.produceInFlightMax());
        return new Producer() {
            @Override
            public CompletionStage<ProduceResponse> produce(ProduceRequest in) {
                int bytes = in.getSerializedSize();
                return inFlight.take(bytes).thenCompose(turn -> produce.produce(in)
                        .whenComplete((response, failure) -> inFlight.giveBack(bytes)));
            }

            @Override
            public Source<ProduceResponse, NotUsed> produceStream(Source<ProduceRequest, NotUsed> in) {
                return stream.produceStream(in);
            }
        };
    }

    private static RemoteFetch everywhere(ActorSystem<?> system, DoorContext context, DoorSettings settings) {
        FetchReads reads = new FetchReads(system, context, settings);
        FetchCall fetch = new FetchCall(reads, settings.fetchWaitMax());
        FetchStreamCall stream = new FetchStreamCall(reads);
        Fetch here = fetch(fetch::fetch, stream::fetchStream);
        return new RemoteFetch(system, new LocalLeaders(context), here);
    }

    private static Fetch fetch(
            java.util.function.Function<FetchRequest, CompletionStage<FetchResponse>> once,
            java.util.function.Function<FetchRequest, Source<FetchResponse, NotUsed>> streaming) {
        return new Fetch() {
            @Override
            public CompletionStage<FetchResponse> fetch(FetchRequest in) {
                return once.apply(in);
            }

            @Override
            public Source<FetchResponse, NotUsed> fetchStream(FetchRequest in) {
                return streaming.apply(in);
            }
        };
    }
}
