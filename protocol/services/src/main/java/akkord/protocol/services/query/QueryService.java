package akkord.protocol.services.query;

import akka.NotUsed;
import akka.grpc.GrpcServiceException;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.security.Caller;
import akkord.protocol.security.CallerLimit;
import akkord.protocol.time.SpareTime;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The gRPC service {@code Query}: searches each partition and merges the results into one stream. */
public final class QueryService {

    /** The memory that an unpaged merge may hold for each partition: two records of the default maximum size. */
    private static final long SORTED_PARTITION_BYTES = 2 << 20;

    private final QueryContext context;
    private final SpareTime spareTime = new SpareTime();
    private final CallerLimit running;

    public QueryService(QueryContext context) {
        this.context = context;
        this.running = new CallerLimit(context.settings().runningMax());
    }

    /** The service as it runs queries for this caller. */
    public Query of(Caller caller) {
        return request -> query(caller, request);
    }

    private Source<QueryResponse, NotUsed> query(Caller caller, QueryRequest in) {
        check(in);
        List<TopicPartition> partitions = partitions(in);
        // Fixed here, because pages are read later and must not come from a new topic of the same name.
        Map<String, TopicId> ids = new HashMap<>();
        for (QueriedTopic topic : in.getTopicsList())
            ids.put(topic.getName(), context.leaders().topic(topic.getName()).id());
        PartitionSource source = (partition, request, leaderWithin) -> {
            TopicId id = Objects.requireNonNull(ids.get(partition.topic()));
            return in.getOnlyHere()
                    ? lazily(() -> LocalQuery.source(context, spareTime, partition, id, request))
                    : PartitionQuery.source(context, spareTime, partition, id, request, leaderWithin);
        };
        // A forwarded query is counted by the node that the client called.
        if (in.getOnlyHere()) return lazily(() -> together(in, partitions, source));
        return lazily(() -> counted(caller, together(in, partitions, source)));
    }

    private static void check(QueryRequest in) {
        if (in.getTopicsCount() == 0) throw wrong("the query names no topic");
        if (in.hasSinceMs() && in.hasUntilMs() && in.getSinceMs() >= in.getUntilMs())
            throw wrong("nothing is both since " + in.getSinceMs() + " and before " + in.getUntilMs());
        if (in.hasFromOffset() && in.hasBelowOffset() && in.getFromOffset() >= in.getBelowOffset())
            throw wrong("no offset is both " + in.getFromOffset() + " or above and below " + in.getBelowOffset());
    }

    private static RefusedException wrong(String sentence) {
        return new RefusedException(ErrorCode.INVALID_REQUEST, sentence);
    }

    private List<TopicPartition> partitions(QueryRequest in) {
        Set<TopicPartition> all = new LinkedHashSet<>();
        for (QueriedTopic topic : in.getTopicsList()) {
            int count = context.leaders().topic(topic.getName()).partitions().size();
            List<Integer> wanted = topic.getPartitionsCount() > 0
                    ? topic.getPartitionsList()
                    : IntStream.range(0, count).boxed().toList();
            for (int partition : wanted) {
                if (partition < 0 || partition >= count)
                    throw new RefusedException(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "topic \"" + topic.getName() + "\" has no partition " + partition + ": it has " + count
                                    + ", numbered from 0");
                all.add(new TopicPartition(topic.getName(), partition));
            }
        }
        return new ArrayList<>(all);
    }

    private Source<QueryResponse, NotUsed> together(
            QueryRequest in, List<TopicPartition> partitions, PartitionSource source) {
        MemoryBudget memory = context.memory();
        QuerySettings settings = context.settings();
        long affordable = Math.max(1, memory.available(Pool.IN_FLIGHT) / 2 / SORTED_PARTITION_BYTES);
        if (in.getNewestFirst() && partitions.size() > Math.min(settings.sortedPartitionsMax(), affordable))
            return PagedQuery.source(in, partitions, source, settings, memory);
        List<Source<QueryResponse, NotUsed>> each = partitions.stream()
                .map(partition -> source.of(partition, in, settings.leaderWithin()))
                .toList();
        Source<QueryResponse, NotUsed> all = in.getNewestFirst()
                ? NewestFirst.of(each)
                : Source.from(each).flatMapMerge(settings.partitionsAtATime(), one -> one);
        // The field is unsigned, so a negative value is effectively unlimited.
        return in.getMaxRecords() <= 0 ? all : FirstRecords.of(all, in.getMaxRecords());
    }

    private static Source<QueryResponse, NotUsed> lazily(Supplier<Source<QueryResponse, NotUsed>> source) {
        return Source.lazySource(source::get).mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    private Source<QueryResponse, NotUsed> counted(Caller caller, Source<QueryResponse, NotUsed> query) {
        // Each named live query makes the node look for the end of its checkpoints, and all of them start at once.
        if (caller.node()) return query;
        // Akka would log a thrown refusal as an error.
        if (!running.tryAcquire(caller))
            return Source.failed(new GrpcServiceException(Status.RESOURCE_EXHAUSTED.withDescription("this node runs "
                    + context.settings().runningMax()
                    + " queries, as many as it may (akkord.grpc.query.running-max): ask again when one"
                    + " has ended, or another node")));
        return query.watchTermination((ignored, ended) -> {
            // Without an executor, Akka's stages start a thread for each callback on a machine with two cores.
            ended.whenCompleteAsync((done, failure) -> running.release(caller), Runnable::run);
            return NotUsed.getInstance();
        });
    }
}
