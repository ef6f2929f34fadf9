package akkord.protocol.services.query;

import akka.NotUsed;
import akka.japi.pf.PFBuilder;
import akka.stream.Graph;
import akka.stream.SourceShape;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.memory.HeldUntilPulled;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.time.SpareTime;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;

/**
 * Runs a query on one partition at its leader, and resumes where it was if the leader changes or cannot be reached. A
 * lasting failure is reported as a response with an error.
 */
final class PartitionQuery {

    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    /** A found record's objects, beside its bytes. */
    private static final long RECORD_BYTES = 192;

    private final QueryContext context;
    private final SpareTime spareTime;
    private final TopicPartition partition;
    private final TopicId topicId;
    private final Duration leaderWithin;
    private QueryRequest rest;
    private boolean isOver;
    private boolean isFailing;
    private long failingSinceNanos;

    private PartitionQuery(
            QueryContext context,
            SpareTime spareTime,
            TopicPartition partition,
            TopicId topicId,
            QueryRequest request,
            Duration leaderWithin) {
        this.context = context;
        this.spareTime = spareTime;
        this.partition = partition;
        this.topicId = topicId;
        this.leaderWithin = leaderWithin;
        this.rest = request.toBuilder()
                .clearTopics()
                .addTopics(QueriedTopic.newBuilder().setName(partition.topic()).addPartitions(partition.partition()))
                .setOnlyHere(true)
                .build();
    }

    /** To be run once. Its last answer says that nothing more will come; it never fails. */
    static Source<QueryResponse, NotUsed> source(
            QueryContext context,
            SpareTime spareTime,
            TopicPartition partition,
            TopicId topicId,
            QueryRequest request,
            Duration leaderWithin) {
        PartitionQuery query = new PartitionQuery(context, spareTime, partition, topicId, request, leaderWithin);
        return query.attempt()
                .recoverWithRetries(
                        -1,
                        new PFBuilder<Throwable, Graph<SourceShape<QueryResponse>, NotUsed>>()
                                .matchAny(query::retryOrReport)
                                .build());
    }

    private Source<QueryResponse, NotUsed> attempt() {
        return Source.lazySource(() -> atLeader()
                        .via(new HeldUntilPulled<QueryResponse>(PartitionQuery::weight))
                        .map(this::advanced)
                        .concatLazy(Source.lazySource(this::end)))
                .mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    /** The response with its objects, and the next one, which is read ahead. */
    private static long weight(QueryResponse response) {
        return 2 * (response.getSerializedSize() + RECORD_BYTES * response.getRecordsCount());
    }

    private Source<QueryResponse, NotUsed> atLeader() {
        if (!context.leaders().topic(partition.topic()).id().equals(topicId))
            throw new RefusedException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic \"" + partition.topic() + "\" was deleted and made anew meanwhile");
        NodeImage leader = context.leaders().elsewhere(partition);
        if (leader == null) return LocalQuery.source(context, spareTime, partition, topicId, rest);
        // Poll the metadata: a leader that died silently, as by a power loss, never ends the stream.
        Source<QueryResponse, ?> ended = Source.tick(LOOK_EVERY, LOOK_EVERY, leader)
                .mapConcat(asked -> {
                    if (isLedBy(asked)) return List.of();
                    throw new RefusedException(
                            ErrorCode.LEADER_NOT_AVAILABLE, "node " + asked.id() + " does not lead it any more");
                });
        return context.peers().apply(leader).query(rest).merge(ended, true);
    }

    private boolean isLedBy(NodeImage node) {
        NodeImage now = context.leaders().elsewhere(partition);
        return now != null && now.id() == node.id() && now.incarnation().equals(node.incarnation());
    }

    /** Narrows the request to the remaining offsets, for a retry. */
    private QueryResponse advanced(QueryResponse answer) {
        QueryProgress progress = answer.getProgress(answer.getProgressCount() - 1);
        QueryRequest.Builder next = rest.toBuilder()
                .setFromOffset(progress.getFromOffset())
                .setBelowOffset(progress.getBelowOffset())
                .setBelowIsCommitted(true);
        if (rest.getMaxRecords() > 0) next.setMaxRecords(rest.getMaxRecords() - answer.getRecordsCount());
        rest = next.build();
        isOver = progress.getEnd();
        isFailing = false;
        return answer;
    }

    /** Fails an unfinished query, because a stopping node may end its streams normally. */
    private Source<QueryResponse, NotUsed> end() {
        if (isOver) return Source.empty();
        throw new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, "the node that leads " + partition + " has stopped");
    }

    private Source<QueryResponse, NotUsed> retryOrReport(Throwable failure) {
        Failure why = context.failure().apply(failure);
        if (!isFailing) failingSinceNanos = System.nanoTime();
        isFailing = true;
        boolean isRetriable = why.getCode() == Status.Code.UNAVAILABLE.value();
        if (isRetriable && System.nanoTime() - failingSinceNanos < leaderWithin.toNanos())
            return attempt().initialDelay(context.settings().retryAfter());
        return Source.single(QueryResponse.newBuilder()
                .addProgress(QueryProgress.newBuilder()
                        .setTopic(partition.topic())
                        .setPartition(partition.partition())
                        .setFromOffset(rest.getFromOffset())
                        .setBelowOffset(rest.getBelowOffset())
                        .setEnd(true)
                        .setError(why))
                .build());
    }
}
