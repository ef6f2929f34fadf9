package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.fetch.SentOffsets;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.door.kafka.peer.CompactionTag;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.PendingFetch;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/** One partition of a follower's session: the follower's position, the offsets last sent to it, and its watch. */
final class ReplicaTarget {

    private final PartitionKey key;
    private final SentOffsets sent = new SentOffsets();
    private CompactionProgress sentCompaction = CompactionProgress.NONE;
    private boolean sentRecords;
    private FetchPartition wanted;
    private boolean moved = true;
    private @Nullable PendingFetch watch;
    private @Nullable CatchUp catchUp;

    /** The offset from which it was last given records; -1: never. */
    private long givenFrom = -1;

    ReplicaTarget(PartitionKey key, FetchPartition wanted) {
        this.key = key;
        this.wanted = wanted;
    }

    PartitionKey key() {
        return key;
    }

    FetchPartition wanted() {
        return wanted;
    }

    /** Applies a position that the follower has listed in a request. */
    void update(FetchPartition newer) {
        wanted = newer;
        moved = true;
        sent.followerMoved();
        // The follower may have dropped the last response. Only one with records is requested again.
        if (!sentRecords) sentCompaction = CompactionProgress.NONE;
    }

    /** Returns and clears the flag that the follower has listed this partition, so that the leader is notified once. */
    boolean takeMoved() {
        boolean since = moved;
        moved = false;
        return since;
    }

    boolean isMoved() {
        return moved;
    }

    /** Whether this high watermark has yet to be sent to the follower. */
    boolean lacksHighWatermark(long highWatermark) {
        return sent.lacks(highWatermark);
    }

    /**
     * Whether the follower still has deleted records and has yet to be sent this log start offset. Until then it keeps
     * them, and would bring them back as the next leader.
     */
    boolean lacksLogStart(long logStart) {
        return wanted.logStartOffset() < logStart && sent.lacksLogStart(logStart);
    }

    /** Whether the follower has yet to be sent this progress of all replicas. */
    boolean lacksCompaction(CompactionProgress ofAll) {
        return !ofAll.equals(sentCompaction);
    }

    /** Stores the watch, which the partition completes when its log grows. */
    void watch(PendingFetch pending) {
        watch = pending;
    }

    boolean isWatched() {
        return watch != null && !watch.isDone();
    }

    /** Cancels the watch. The partition drops it at its next check. */
    void unwatch() {
        if (watch != null) watch.complete();
        watch = null;
    }

    /** Whether the follower requests the offset from which it was last sent records, so has not appended them. */
    boolean isRefetching() {
        return wanted.fetchOffset() == givenFrom;
    }

    /** Whether an incremental response must include {@code data}. Records it as sent. */
    boolean isNews(PartitionData data) {
        sentRecords = data.records() != null && data.records().sizeInBytes() > 0;
        if (sentRecords) givenFrom = wanted.fetchOffset();
        CompactionProgress compaction = CompactionTag.read(data);
        boolean compactionChanged = lacksCompaction(compaction);
        sentCompaction = compaction;
        return sent.isNews(data) || compactionChanged;
    }

    /** The throttle state for an out-of-sync follower, created on first use. */
    CatchUp catchUp(LeaderThrottle throttle, int follower) {
        if (catchUp == null) catchUp = new CatchUp(throttle, follower, System.nanoTime());
        return catchUp;
    }

    void caughtUp() {
        catchUp = null;
    }

    /** The remaining throttle time; 0 or less if none. */
    long throttledNanos() {
        return catchUp == null ? 0 : catchUp.waitNanos(System.nanoTime());
    }
}
