package akkord.protocol.door.kafka.fetch;

import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/** The offsets last sent for a partition of a fetch session, so that unchanged partitions can be omitted. */
public final class SentOffsets {

    private static final long NEVER = Long.MIN_VALUE;

    private long highWatermark = NEVER;
    private long logStart = NEVER;
    private boolean withRecords;

    /** Whether an incremental response must include {@code data}. Records it as sent. */
    public boolean isNews(PartitionData data) {
        boolean failed = data.errorCode() != Errors.NONE.code();
        withRecords = data.records() != null && data.records().sizeInBytes() > 0;
        boolean news = failed
                || withRecords
                || data.highWatermark() != highWatermark
                || data.logStartOffset() != logStart
                || data.preferredReadReplica() >= 0
                || data.divergingEpoch().epoch() >= 0;
        highWatermark = failed ? NEVER : data.highWatermark();
        logStart = failed ? NEVER : data.logStartOffset();
        return news;
    }

    /**
     * Called when the follower lists the partition again. If that request crossed the last response, the follower has
     * dropped the response. It requests records again by itself, but offsets sent without records must be resent.
     */
    public void followerMoved() {
        if (withRecords) return;
        highWatermark = NEVER;
        logStart = NEVER;
    }

    public boolean lacks(long presentHighWatermark) {
        return highWatermark != presentHighWatermark;
    }

    public boolean lacksLogStart(long presentLogStart) {
        return logStart != presentLogStart;
    }
}
