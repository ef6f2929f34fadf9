package akkord.protocol.services.query;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;

/** Runs a {@link PagedMerge} in rounds: reads the missing pages side by side, then emits one response. To be run once. */
final class PagedQuery {

    private final PagedMerge merge;
    private final PartitionSource source;
    private final int pagesAtATime;
    private final MemoryAccount buffered;
    private Duration leaderWithin;

    private record Round(QueryResponse response, boolean isLast) {}

    private PagedQuery(
            QueryRequest query,
            List<TopicPartition> partitions,
            PartitionSource source,
            QuerySettings settings,
            MemoryAccount buffered) {
        this.buffered = buffered;
        this.pagesAtATime = settings.partitionsAtATime();
        this.merge = new PagedMerge(
                query, partitions, new PagedMerge.Bounds(pagesAtATime, settings.mergeBytes(), settings.answerBytes()));
        this.source = source;
        this.leaderWithin = settings.leaderWithin();
    }

    static Source<QueryResponse, NotUsed> source(
            QueryRequest query,
            List<TopicPartition> partitions,
            PartitionSource source,
            QuerySettings settings,
            MemoryBudget memory) {
        PagedQuery paged = new PagedQuery(query, partitions, source, settings, memory.open(Pool.IN_FLIGHT));
        return Source.repeat(paged)
                .flatMapConcat(PagedQuery::round)
                .takeWhile(round -> !round.isLast(), true)
                .map(Round::response)
                .filter(response -> response.getRecordsCount() + response.getProgressCount() > 0)
                .watchTermination((ignored, ended) -> {
                    ended.whenComplete((done, failure) -> paged.buffered.close());
                    return NotUsed.getInstance();
                });
    }

    private Source<Round, NotUsed> round() {
        return Source.from(merge.missingPages())
                .flatMapMerge(pagesAtATime, page -> source.of(page.partition(), page.request(), leaderWithin)
                        .take(1)
                        .map(response -> Pair.create(page.partition(), response)))
                .fold(this, (query, page) -> query.accept(page.first(), page.second()))
                .map(PagedQuery::finishRound);
    }

    private Round finishRound() {
        Round round = new Round(merge.nextResponse(), merge.isOver());
        buffered.set(merge.bufferedBytes());
        return round;
    }

    private PagedQuery accept(TopicPartition partition, QueryResponse page) {
        // Otherwise each round that has a partition without a leader would wait for the whole time again.
        if (page.getProgress(0).getError().getCode() == Status.Code.UNAVAILABLE.value()) leaderWithin = Duration.ZERO;
        merge.accept(partition, page);
        buffered.set(merge.bufferedBytes());
        return this;
    }
}
