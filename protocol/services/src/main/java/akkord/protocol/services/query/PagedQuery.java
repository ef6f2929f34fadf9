package akkord.protocol.services.query;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;

/** Runs a {@link PagedMerge} in rounds: reads the missing pages side by side, then emits one response. To be run once. */
final class PagedQuery {

    private final PagedMerge merge;
    private final PartitionSource source;
    private final int pagesAtATime;
    private Duration leaderWithin;

    private record Round(QueryResponse response, boolean isLast) {}

    private PagedQuery(
            QueryRequest query, List<TopicPartition> partitions, PartitionSource source, QuerySettings settings) {
        this.pagesAtATime = settings.partitionsAtATime();
        this.merge = new PagedMerge(
                query, partitions, new PagedMerge.Bounds(pagesAtATime, settings.mergeBytes(), settings.answerBytes()));
        this.source = source;
        this.leaderWithin = settings.leaderWithin();
    }

    static Source<QueryResponse, NotUsed> source(
            QueryRequest query, List<TopicPartition> partitions, PartitionSource source, QuerySettings settings) {
        PagedQuery paged = new PagedQuery(query, partitions, source, settings);
        return Source.repeat(paged)
                .flatMapConcat(PagedQuery::round)
                .takeWhile(round -> !round.isLast(), true)
                .map(Round::response)
                .filter(response -> response.getRecordsCount() + response.getProgressCount() > 0);
    }

    private Source<Round, NotUsed> round() {
        return Source.from(merge.missingPages())
                .flatMapMerge(pagesAtATime, page -> source.of(page.partition(), page.request(), leaderWithin)
                        .take(1)
                        .map(response -> Pair.create(page.partition(), response)))
                .fold(this, (query, page) -> query.accept(page.first(), page.second()))
                .map(query -> new Round(merge.nextResponse(), merge.isOver()));
    }

    private PagedQuery accept(TopicPartition partition, QueryResponse page) {
        // Otherwise each round that has a partition without a leader would wait for the whole time again.
        if (page.getProgress(0).getError().getCode() == Status.Code.UNAVAILABLE.value()) leaderWithin = Duration.ZERO;
        merge.accept(partition, page);
        return this;
    }
}
