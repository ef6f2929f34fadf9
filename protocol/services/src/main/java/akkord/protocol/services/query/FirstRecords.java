package akkord.protocol.services.query;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.QueryResponse;

/** Ends a query with so many records. */
final class FirstRecords {

    private long left;

    FirstRecords(long max) {
        this.left = max;
    }

    static Source<QueryResponse, NotUsed> of(Source<QueryResponse, NotUsed> query, long max) {
        return Source.lazySource(() -> {
                    FirstRecords first = new FirstRecords(max);
                    return query.map(first::cut).takeWhile(answer -> first.left > 0, true);
                })
                .mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    QueryResponse cut(QueryResponse answer) {
        if (answer.getRecordsCount() <= left) {
            left -= answer.getRecordsCount();
            return answer;
        }
        // Progress would also count the records that are cut off. Only reports of an incomplete search are kept.
        QueryResponse some = QueryResponse.newBuilder()
                .addAllRecords(answer.getRecordsList().subList(0, (int) left))
                .addAllProgress(answer.getProgressList().stream()
                        .filter(progress -> progress.hasError()
                                || progress.getUnreadableBatches() > 0
                                || !progress.getNotDecodedReason().isEmpty())
                        .toList())
                .build();
        left = 0;
        return some;
    }
}
