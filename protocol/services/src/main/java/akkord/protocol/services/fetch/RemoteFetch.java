package akkord.protocol.services.fetch;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.pf.PFBuilder;
import akka.stream.Graph;
import akka.stream.KillSwitches;
import akka.stream.SourceShape;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.HeldUntilPulled;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.common.LeaderWatch;
import akkord.protocol.services.common.LocalLeaders;
import akkord.protocol.services.common.TailPace;
import akkord.protocol.time.Stages;
import akkord.protocol.time.SteadyTime;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads what other nodes lead from those nodes, and what this node leads here; a client sees one answer, one stream. */
public final class RemoteFetch implements Fetch {

    /** While one response waits for its client, the next is decoded and a third fills the stream's window. */
    private static final int RESPONSES_HELD = 3;

    private final LeaderWatch watch;
    private final LocalLeaders led;
    private final FetchSettings settings;
    private final MemoryBudget memory;
    private final Pool pool;
    private final LocalFetch here;
    private final RemoteTails remoteTails;
    private final Function<NodeImage, Fetch> peers;

    /** One node's share of a request. @param leader null: this node */
    private record Part(@Nullable NodeImage leader, Fetch node, FetchRequest request) {}

    /**
     * @param peers the fetch service of another node
     * @param pool counts the responses
     */
    public RemoteFetch(
            ActorSystem<?> system,
            Function<NodeImage, Fetch> peers,
            MetadataCache metadata,
            LocalLeaders led,
            FetchSettings settings,
            Pool pool) {
        this.watch = new LeaderWatch(metadata, led, system.executionContext());
        this.led = led;
        this.settings = settings;
        this.memory = NodeMemory.of(system);
        this.here = new LocalFetch(system, led, settings, pool);
        this.pool = pool;
        this.peers = peers;
        this.remoteTails = new RemoteTails(system, here.reads, led, watch, peers);
    }

    public boolean leads(TopicPartition partition) {
        return led.find(partition) != null;
    }

    /** See {@link LocalLeaders#confirmedView}. */
    public @Nullable PartitionView confirmedView(TopicPartition partition) {
        return led.confirmedView(partition);
    }

    /** Answers a fetch from the latest offsets until the ends, on the caller's thread. Empty if it would fail or wait for any partition. */
    public Optional<FetchResponse> endsNow(FetchRequest request) {
        return here.reads.reader.endsNow(request);
    }

    /** Follows the request's one partition, which this node {@link #leads}, until an error. No callback runs inside this call. */
    public Tail tail(
            FetchRequest request,
            TailPace pace,
            Tail.Gathering gathering,
            Consumer<PartitionRecords> reader,
            Consumer<Throwable> onFailure) {
        LocalTail tail = new LocalTail(here.reads, request, gathering, here.reads.executor(pace), reader, onFailure);
        tail.begin();
        return tail;
    }

    public RemoteTails remoteTails() {
        return remoteTails;
    }

    @Override
    public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
        List<Part> parts = parts(request);
        if (parts.size() == 1) return stream(parts.get(0));
        Source<FetchResponse, NotUsed> all = Source.empty();
        for (Part part : parts) all = all.merge(recovered(part));
        return all;
    }

    private Source<FetchResponse, NotUsed> stream(Part part) {
        Source<FetchResponse, NotUsed> responses = part.node().fetchStream(part.request());
        if (part.leader() == null) return responses;
        return whileItLeads(
                part,
                responses.via(new HeldUntilPulled<FetchResponse>(
                        pool, response -> RESPONSES_HELD * FetchBytes.weight(response))));
    }

    /** If the leader is replaced before it answers, the request goes to the new leaders with the rest of its wait. */
    private CompletionStage<FetchResponse> once(Part part, FetchRequest request) {
        NodeImage leader = part.leader();
        if (leader == null) return part.node().fetch(request);
        long startMillis = SteadyTime.millis();
        CompletableFuture<FetchResponse> answer = new CompletableFuture<>();
        CompletableFuture<Boolean> replaced = watch.whenReplaced(leader, partitions(part));
        replaced.thenAccept(isReplaced -> {
            if (!isReplaced) return;
            long leftMillis = Integer.toUnsignedLong(request.getMaxWaitMs()) - (SteadyTime.millis() - startMillis);
            FetchRequest again = request.toBuilder()
                    .setOnlyHere(false)
                    .setMaxWaitMs((int) Math.max(0, leftMillis))
                    .build();
            CompletableFuture.completedFuture(again)
                    .thenCompose(this::fetch)
                    .whenComplete((response, failure) -> complete(answer, response, failure));
        });
        part.node().fetch(request).whenComplete((response, failure) -> {
            if (replaced.complete(false)) complete(answer, response, failure);
        });
        return answer;
    }

    private static void complete(
            CompletableFuture<FetchResponse> answer, @Nullable FetchResponse response, @Nullable Throwable failure) {
        if (failure == null) answer.complete(response);
        else answer.completeExceptionally(failure);
    }

    /** Fails the stream when its leader is replaced, as a leader that is alive does itself. The reader knows where to resume. */
    private Source<FetchResponse, NotUsed> whileItLeads(Part part, Source<FetchResponse, NotUsed> answers) {
        NodeImage leader = part.leader();
        if (leader == null) return answers;
        return answers.viaMat(KillSwitches.single(), Keep.right()).watchTermination((stream, ended) -> {
            CompletableFuture<Boolean> replaced = watch.whenReplaced(leader, partitions(part));
            replaced.thenAccept(isReplaced -> {
                if (isReplaced)
                    stream.abort(new RefusedException(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "node " + leader.id() + " does not lead it any more; retry"));
            });
            ended.whenComplete((done, failure) -> replaced.complete(false));
            return NotUsed.getInstance();
        });
    }

    private static List<TopicPartition> partitions(Part part) {
        return part.request().getPartitionsList().stream()
                .map(RemoteFetch::partition)
                .toList();
    }

    private static TopicPartition partition(PartitionFetch fetch) {
        return new TopicPartition(fetch.getTopic(), fetch.getPartition());
    }

    /**
     * A view for group members, which keep reading after errors: calls never fail, and each partition's error is in the
     * response.
     */
    public Fetch forMembers() {
        return new Fetch() {
            @Override
            public CompletionStage<FetchResponse> fetch(FetchRequest request) {
                return RemoteFetch.this.fetch(request).exceptionally(failure -> refused(request, failure));
            }

            @Override
            public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
                Source<FetchResponse, NotUsed> all = Source.empty();
                for (Part part : parts(request))
                    all = all.merge(stream(part)
                            .recoverWithRetries(
                                    1,
                                    new PFBuilder<Throwable, Graph<SourceShape<FetchResponse>, NotUsed>>()
                                            .matchAny(failure -> retrySeparately(part, failure))
                                            .build()));
                return all;
            }
        };
    }

    /**
     * Retries a failed call for each partition separately, since the failure has only one partition's error and the
     * member needs each one's.
     */
    private Source<FetchResponse, NotUsed> retrySeparately(Part part, Throwable failure) {
        boolean isOne = part.request().getPartitionsCount() == 1;
        if (isOne || why(Stages.cause(failure)).code() == ErrorCode.LEADER_NOT_AVAILABLE)
            return Source.single(refused(part.request(), failure));
        Source<FetchResponse, NotUsed> all = Source.empty();
        for (PartitionFetch partition : part.request().getPartitionsList()) {
            FetchRequest.Builder one = part.request().toBuilder().clearPartitions();
            all = all.merge(recovered(new Part(
                    part.leader(), part.node(), one.addPartitions(partition).build())));
        }
        return all;
    }

    /** A node that fails ends its own partitions only. */
    private Source<FetchResponse, NotUsed> recovered(Part part) {
        return stream(part)
                .recover(new PFBuilder<Throwable, FetchResponse>()
                        .matchAny(failure -> refused(part.request(), failure))
                        .build());
    }

    /** Returns the records available on all leaders; if there are none, the first response that has some. */
    @Override
    public CompletionStage<FetchResponse> fetch(FetchRequest request) {
        List<Part> parts = parts(request);
        if (parts.size() == 1) return once(parts.get(0), parts.get(0).request());
        return all(parts, 0).thenCompose(now -> {
            boolean enough = now.getPartitionsList().stream()
                    .anyMatch(records -> records.getRecordsCount() > 0 || records.hasError());
            return enough || request.getMaxWaitMs() == 0
                    ? CompletableFuture.completedFuture(now)
                    : first(parts, request.getMaxWaitMs());
        });
    }

    private CompletionStage<FetchResponse> all(List<Part> parts, int waitMillis) {
        List<CompletableFuture<FetchResponse>> answers =
                parts.stream().map(part -> answer(part, waitMillis)).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    FetchResponse.Builder whole = FetchResponse.newBuilder();
                    answers.forEach(
                            answer -> whole.addAllPartitions(answer.join().getPartitionsList()));
                    return whole.build();
                });
    }

    /** The first response with any partition, or an empty one if none has. */
    private CompletionStage<FetchResponse> first(List<Part> parts, int waitMillis) {
        CompletableFuture<FetchResponse> first = new CompletableFuture<>();
        List<CompletableFuture<FetchResponse>> answers = new ArrayList<>();
        for (Part part : parts) {
            CompletableFuture<FetchResponse> answer = answer(part, waitMillis);
            answers.add(answer);
            answer.thenAccept(response -> {
                if (response.getPartitionsCount() > 0) first.complete(response);
            });
        }
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> first.complete(FetchResponse.getDefaultInstance()));
        return first;
    }

    private CompletableFuture<FetchResponse> answer(Part part, int waitMillis) {
        FetchRequest request =
                part.request().toBuilder().setMaxWaitMs(waitMillis).build();
        return once(part, request).toCompletableFuture().exceptionally(failure -> refused(request, failure));
    }

    private static FetchResponse refused(FetchRequest request, Throwable failure) {
        Failure why = failure(failure);
        FetchResponse.Builder response = FetchResponse.newBuilder();
        for (PartitionFetch partition : request.getPartitionsList())
            response.addPartitions(PartitionRecords.newBuilder()
                    .setTopic(partition.getTopic())
                    .setPartition(partition.getPartition())
                    .setError(why));
        return response.build();
    }

    /** The partition error that a client gets when the call to the leader failed. */
    public static Failure failure(Throwable failure) {
        return GrpcStatuses.failure(why(Stages.cause(failure)));
    }

    static Refusal why(Throwable failure) {
        if (failure instanceof RefusedException refused) return refused.refusal();
        if (failure instanceof StatusRuntimeException status) {
            ErrorCode code =
                    switch (status.getStatus().getCode()) {
                        case OUT_OF_RANGE -> ErrorCode.OFFSET_OUT_OF_RANGE;
                        case NOT_FOUND -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
                        case DATA_LOSS -> ErrorCode.CORRUPT_MESSAGE;
                        case RESOURCE_EXHAUSTED -> ErrorCode.RECORD_LIST_TOO_LARGE;
                        default -> ErrorCode.LEADER_NOT_AVAILABLE;
                    };
            String said = status.getStatus().getDescription();
            if (code != ErrorCode.LEADER_NOT_AVAILABLE && said != null) return new Refusal(code, said);
        }
        return new Refusal(
                ErrorCode.LEADER_NOT_AVAILABLE, "the node that leads it did not answer: " + failure.getMessage());
    }

    private List<Part> parts(FetchRequest request) {
        Map<Optional<NodeImage>, FetchRequest.Builder> byNode = new LinkedHashMap<>();
        for (PartitionFetch partition : request.getPartitionsList())
            byNode.computeIfAbsent(leader(request, partition), leader -> share(request, leader.isPresent()))
                    .addPartitions(partition);
        // A request without partitions is for this node to refuse.
        if (byNode.isEmpty()) return List.of(new Part(null, here, request));
        List<Part> parts = new ArrayList<>();
        byNode.forEach((leader, share) ->
                parts.add(new Part(leader.orElse(null), leader.map(peers).orElse(here), share.build())));
        return parts;
    }

    private FetchRequest.Builder share(FetchRequest request, boolean isElsewhere) {
        FetchRequest.Builder share =
                request.toBuilder().clearPartitions().setOnlyHere(request.getOnlyHere() || isElsewhere);
        if (!isElsewhere) return share;
        // The leader sizes its response by its own budget, but the response is held here.
        int asked = settings.bytesMax(request.getMaxBytes());
        int affordable = FetchBytes.affordable(memory, pool, asked, settings.bytesLeast());
        return affordable < asked ? share.setMaxBytes(affordable) : share;
    }

    /** The node to forward to; empty for this node. */
    private Optional<NodeImage> leader(FetchRequest request, PartitionFetch partition) {
        return request.getOnlyHere() ? Optional.empty() : Optional.ofNullable(led.elsewhere(partition(partition)));
    }
}
