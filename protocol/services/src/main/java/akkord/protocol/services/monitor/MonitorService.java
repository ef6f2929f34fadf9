package akkord.protocol.services.monitor;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.stream.ActorAttributes;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.GroupLag;
import akkord.protocol.grpc.v1.HistoryRequest;
import akkord.protocol.grpc.v1.HistoryResponse;
import akkord.protocol.grpc.v1.MeasureGroupsRequest;
import akkord.protocol.grpc.v1.MeasureGroupsResponse;
import akkord.protocol.grpc.v1.MeasureNodesRequest;
import akkord.protocol.grpc.v1.MeasureNodesResponse;
import akkord.protocol.grpc.v1.MeasureTopicsRequest;
import akkord.protocol.grpc.v1.MeasureTopicsResponse;
import akkord.protocol.grpc.v1.MetricsText;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.grpc.v1.ReadPositions;
import akkord.protocol.grpc.v1.ScrapeRequest;
import akkord.protocol.grpc.v1.TopicLag;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.ProcessMetrics;
import akkord.protocol.metrics.PrometheusText;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.roster.ClientRoster;
import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/** The gRPC service {@code Monitor}. Thread-safe: each call runs on the monitor's thread. */
public final class MonitorService implements Monitor {

    public static final String DISPATCHER = "akkord.metrics-dispatcher";

    /** A group's position takes up to 400 bytes during a scrape, so these take an eighth of the heap. */
    private static final long POSITIONS_MAX = Runtime.getRuntime().maxMemory() / 8 / 400;

    private final MonitorContext context;
    private final List<Reporter> reporters = new CopyOnWriteArrayList<>();
    private final QueueMeasures queueMeasures;
    private final Semaphore calls;
    private final Usages usages;
    private final Sampler sampler;

    // Created lazily, so that the node's start does not wait for their classes.
    private final Supplier<PositionLags> positions;
    private final Supplier<GroupLags> lags;
    private final Supplier<Histories> histories;

    public MonitorService(MonitorContext context, QueueMeasures queueMeasures) {
        this.context = context;
        this.queueMeasures = queueMeasures;
        Throughputs throughputs = new Throughputs(context.settings().samplesMax());
        calls = new Semaphore(context.settings().callsWaitingMax());
        usages = new Usages(context, throughputs);
        positions = Suppliers.memoize(() -> new PositionLags(context));
        lags = Suppliers.memoize(() -> new GroupLags(context, positions.get(), System::nanoTime, POSITIONS_MAX));
        histories = Suppliers.memoize(() -> new Histories(context, throughputs, lags, queueMeasures));
        sampler = new Sampler(context, throughputs, this::families);
        reporters.addAll(List.of(
                new NodeMetrics(context),
                new ReplicaMetrics(context),
                new ExporterMetrics(context),
                new ProcessMetrics()));
    }

    /**
     * Starts sampling.
     *
     * @param others reporters for the parts of the node that the door does not see
     * @return an action that stops sampling and removes the JMX beans
     */
    public Supplier<CompletionStage<?>> start(ActorSystem<?> system, List<Reporter> others) {
        reporters.addAll(others);
        Duration interval = context.settings().sampleInterval();
        var thread = system.dispatchers().lookup(DispatcherSelector.fromConfig(DISPATCHER));
        Runnable sample = () -> {
            sampler.sample(ClientRoster.of(system));
            histories.get().sampleIfDue(others);
        };
        var timer = system.scheduler().scheduleWithFixedDelay(interval, interval, sample, thread);
        return () -> {
            timer.cancel();
            return CompletableFuture.runAsync(sampler::stop, context.thread());
        };
    }

    @Override
    public Source<MetricsText, NotUsed> scrape(ScrapeRequest in) {
        return Source.lazyCompletionStage(() -> inTurn(this::families))
                .<String>mapConcat(families -> () -> new PrometheusText(families))
                .map(piece -> MetricsText.newBuilder()
                        .setText(ByteString.copyFromUtf8(piece))
                        .build())
                .addAttributes(ActorAttributes.dispatcher(DISPATCHER));
    }

    private CompletionStage<List<Family>> families() {
        return groupsHere()
                .thenCombineAsync(
                        context.inTime(queueMeasures::metrics),
                        (groups, queues) -> {
                            List<Family> families = new ArrayList<>();
                            for (Reporter reporter : reporters) families.addAll(reporter.report());
                            families.addAll(GroupMetrics.of(groups));
                            if (context.settings().groupLag()) families.addAll(GroupMetrics.counts(groups));
                            queues.ifPresent(families::addAll);
                            return families;
                        },
                        context.thread());
    }

    private CompletionStage<List<GroupLag>> groupsHere() {
        return context.settings().groupLag() ? lags.get().fresh() : CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<MeasureNodesResponse> measureNodes(MeasureNodesRequest in) {
        MeasureNodesRequest there = in.toBuilder().setOnlyHere(true).build();
        return inTurn(() -> gather(
                        CompletableFuture.completedFuture(
                                List.of(usages.node(Integer.toUnsignedLong(in.getSamples())))),
                        in.getOnlyHere() ? List.of() : others(),
                        peer -> peer.measureNodes(there).thenApply(MeasureNodesResponse::getNodesList)))
                .thenApply(all -> MeasureNodesResponse.newBuilder()
                        .addAllNodes(all.parts())
                        .addAllSilentNodes(all.silent())
                        .build());
    }

    @Override
    public CompletionStage<MeasureTopicsResponse> measureTopics(MeasureTopicsRequest in) {
        MeasureTopicsRequest there = in.toBuilder().setOnlyHere(true).build();
        return inTurn(() -> gather(
                        CompletableFuture.completedFuture(usages.topics(in.getTopic())),
                        in.getOnlyHere() ? List.of() : others(),
                        peer -> peer.measureTopics(there).thenApply(MeasureTopicsResponse::getTopicsList)))
                .thenApply(all -> MeasureTopicsResponse.newBuilder()
                        .addAllTopics(Usages.addedUp(all.parts()))
                        .addAllSilentNodes(all.silent())
                        .build());
    }

    @Override
    public CompletionStage<MeasureGroupsResponse> measureGroups(MeasureGroupsRequest in) {
        if (!in.getGroup().isEmpty())
            return inTurn(() -> lags.get().of(in.getGroup()))
                    .thenApply(one ->
                            MeasureGroupsResponse.newBuilder().addAllGroups(one).build());
        MeasureGroupsRequest there = in.toBuilder().setOnlyHere(true).build();
        return inTurn(() ->
                        gather(groupsHere(), in.getOnlyHere() ? List.of() : others(), peer -> peer.measureGroups(there)
                                .thenApply(MeasureGroupsResponse::getGroupsList)))
                .thenApply(all -> MeasureGroupsResponse.newBuilder()
                        .addAllGroups(inShort(all.parts()))
                        .addAllSilentNodes(all.silent())
                        .build());
    }

    /**
     * Sorts the groups by name, drops their positions, and removes duplicates of a group that has just moved between
     * nodes.
     */
    private static Collection<GroupLag> inShort(List<GroupLag> groups) {
        Map<String, GroupLag> byName = new TreeMap<>();
        for (GroupLag group : groups) {
            GroupLag.Builder shorter = group.toBuilder();
            shorter.getTopicsBuilderList().forEach(TopicLag.Builder::clearPositions);
            byName.put(group.getGroup().getName(), shorter.build());
        }
        return byName.values();
    }

    /** The newest point is old enough for every node to have taken its sample. */
    @Override
    public CompletionStage<HistoryResponse> history(HistoryRequest in) {
        long sampledMillis = System.currentTimeMillis()
                - 2 * context.settings().sampleInterval().toMillis();
        HistoryRequest each = in.toBuilder()
                .setOnlyHere(true)
                .setUntilMs(in.getUntilMs() > 0 ? in.getUntilMs() : sampledMillis)
                .build();
        return inTurn(() -> gather(
                        CompletableFuture.completedFuture(
                                List.of(histories.get().read(each))),
                        in.getOnlyHere() ? List.of() : others(),
                        peer -> peer.history(each).thenApply(List::of)))
                .thenApply(all -> Histories.addedUp(all.parts())
                        .addAllSilentNodes(all.silent())
                        .build());
    }

    @Override
    public CompletionStage<ReadPositions> measurePositions(ReadPositions in) {
        return inTurn(() -> CompletableFuture.completedFuture(positions.get().here(in)));
    }

    private <A> CompletionStage<A> inTurn(Supplier<CompletionStage<A>> call) {
        if (!calls.tryAcquire())
            return CompletableFuture.failedFuture(Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "too many ask for metrics at once (akkord.metrics.calls-waiting-max); ask again later")
                    .asRuntimeException());
        return CompletableFuture.supplyAsync(call, context.thread())
                .thenCompose(answer -> answer)
                .whenComplete((answer, failure) -> calls.release());
    }

    private List<NodeImage> others() {
        return context.metadata().image().nodes().values().stream()
                .filter(node -> node.id() != context.nodeId())
                .toList();
    }

    private record NodeAnswers<P>(List<P> parts, List<Integer> silent) {}

    private <P> CompletionStage<NodeAnswers<P>> gather(
            CompletionStage<List<P>> here,
            List<NodeImage> nodes,
            Function<Monitor, CompletionStage<List<P>>> question) {
        CompletionStage<NodeAnswers<P>> all =
                here.thenApply(own -> new NodeAnswers<>(new ArrayList<>(own), new ArrayList<>()));
        for (NodeImage node : nodes)
            all = all.thenCombineAsync(
                    context.ask(node, question),
                    (gathered, answer) -> {
                        answer.ifPresentOrElse(gathered.parts()::addAll, () -> gathered.silent()
                                .add(node.id()));
                        return gathered;
                    },
                    context.thread());
        return all;
    }
}
