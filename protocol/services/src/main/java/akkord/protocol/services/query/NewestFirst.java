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
 * Merges the newest-first responses of several partitions by timestamp. A partition delays the others only while it may
 * still have a later record; its progress carries its latest remaining timestamp.
 */
final class NewestFirst {

    /** Responses that wait for their reader are combined up to this size. */
    private static final long ANSWER_BYTES = 64 << 10;

    private static final Comparator<TimedAnswer> LATEST_FIRST =
            Comparator.comparingLong(TimedAnswer::millis).reversed();

    /** @param millis the partition has no later record to come, unless its timestamps are out of order */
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

    /** Splits a response into single records, followed by the partition's progress. */
    static List<TimedAnswer> timed(QueryResponse answer) {
        List<TimedAnswer> all = new ArrayList<>(answer.getRecordsCount() + 1);
        for (FoundRecord record : answer.getRecordsList())
            all.add(new TimedAnswer(
                    record.getRecord().getTimestampMs(),
                    QueryResponse.newBuilder().addRecords(record).build()));
        for (QueryProgress progress : answer.getProgressList())
            all.add(new TimedAnswer(
                    // Progress without a timestamp bound is passed on at once.
                    progress.hasLatestLeftMs() ? progress.getLatestLeftMs() : Long.MAX_VALUE,
                    QueryResponse.newBuilder().addProgress(progress).build()));
        return all;
    }
}
