package akkord.protocol.share;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.offsets.Span;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Finds the records that have a delay header, for the keepers of share groups that honour it. Any thread. */
@FunctionalInterface
public interface DelayedRecords {

    /** @param dueMillis by the wall clock */
    record Delay(Span offsets, long dueMillis) {}

    /** @param end the offset after the records that were read; {@code from} if none could be read */
    record Scan(long end, List<Delay> delays) {}

    /** Reads at most {@code recordsMax} records from the partition's leader. */
    CompletionStage<Scan> scan(TopicIdPartition partition, long from, int recordsMax);
}
