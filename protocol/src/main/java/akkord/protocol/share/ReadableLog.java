package akkord.protocol.share;

import akkord.protocol.partition.LogReader.EpochEnd;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The readable range of a partition's leader.
 *
 * @param start the log start offset
 * @param end the first offset that cannot be read yet: the high watermark
 * @param leaderEpoch the leader's epoch
 * @param earlier where an earlier epoch ends in this log, if the keeper has asked for that, and otherwise {@link EpochEnd#UNKNOWN}. Null
 *     if the keeper is not to compare its position with the log's leader epochs
 * @param wholeBatches stored batches that the member is sent whole, so that an acquisition which ends in one should take its rest too.
 *     Null if the leader names none
 */
public record ReadableLog(
        long start,
        long end,
        int leaderEpoch,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EpochEnd earlier,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<OffsetRange> wholeBatches) {

    public ReadableLog(long start, long end, int leaderEpoch) {
        this(start, end, leaderEpoch, null, null);
    }

    public ReadableLog(long start, long end, int leaderEpoch, @Nullable EpochEnd earlier) {
        this(start, end, leaderEpoch, earlier, null);
    }

    public ReadableLog with(EpochEnd epochEnd) {
        return new ReadableLog(start, end, leaderEpoch, epochEnd, wholeBatches);
    }

    public ReadableLog withWholeBatches(List<OffsetRange> batches) {
        return new ReadableLog(start, end, leaderEpoch, earlier, batches.isEmpty() ? null : batches);
    }

    /** The last offset of the whole batch that holds {@code offset}; {@code offset} itself if there is none. */
    public long lastOfBatch(long offset) {
        if (wholeBatches != null)
            for (OffsetRange batch : wholeBatches)
                if (batch.first() <= offset && offset <= batch.last()) return batch.last();
        return offset;
    }
}
