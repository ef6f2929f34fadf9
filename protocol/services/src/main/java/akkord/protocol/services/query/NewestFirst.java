package akkord.protocol.services.query;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Brings the answers of several partitions, each of which begins with its end, into the order of their records' times. A partition
 * holds up the others only as long as it may still have something later: its progress says what is the latest that is left.
 */
final class NewestFirst {

    /** Answers that have waited for their reader go together, up to so many bytes. */
    private static final long ANSWER_BYTES = 64 << 10;

    private static final Comparator<TimedAnswer> LATEST_FIRST =
            Comparator.comparingLong(TimedAnswer::millis).reversed();

    /** @param millis nothing later comes of its partition, unless its records are not in the order of their times */
    record TimedAnswer(long millis, QueryResponse answer) {}

    private NewestFirst() {}

    static Source<QueryResponse, NotUsed> of(List<Source<QueryResponse, NotUsed>> partitions) {
        if (partitions.size() == 1) return partitions.get(0);
        return merged(partitions)
                .map(TimedAnswer::answer)
                .batchWeighted(
                        ANSWER_BYTES,
                        answer -> (long) answer.getSerializedSize(),
                        QueryResponse::toBuilder,
                        QueryResponse.Builder::mergeFrom)
                .map(QueryResponse.Builder::build);
    }

    private static Source<TimedAnswer, NotUsed> merged(List<Source<QueryResponse, NotUsed>> partitions) {
        int count = partitions.size();
        if (count == 1) return partitions.get(0).mapConcat(NewestFirst::timed);
        return merged(partitions.subList(0, count / 2))
                .mergeSorted(merged(partitions.subList(count / 2, count)), LATEST_FIRST);
    }

    /** Each record alone, and behind them how far the partition is. */
    static List<TimedAnswer> timed(QueryResponse answer) {
        List<TimedAnswer> all = new ArrayList<>(answer.getRecordsCount() + 1);
        for (FoundRecord record : answer.getRecordsList())
            all.add(new TimedAnswer(
                    record.getRecord().getTimestampMs(),
                    QueryResponse.newBuilder().addRecords(record).build()));
        for (QueryProgress progress : answer.getProgressList())
            all.add(new TimedAnswer(
                    // what has ended, or may have anything, is not to wait
                    progress.hasLatestLeftMs() ? progress.getLatestLeftMs() : Long.MAX_VALUE,
                    QueryResponse.newBuilder().addProgress(progress).build()));
        return all;
    }
}
