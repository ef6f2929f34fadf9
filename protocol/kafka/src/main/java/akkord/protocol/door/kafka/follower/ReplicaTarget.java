package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.fetch.SentOffsets;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.door.kafka.peer.CompactionTag;
import akkord.protocol.partition.CompactionProgress;
import akkord.protocol.partition.PendingFetch;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/** One partition of a follower's session: where the follower is, what it was last told, and whether it waits. */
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

    /** The follower has named it again. */
    void update(FetchPartition newer) {
        wanted = newer;
        moved = true;
        sent.followerMoved();
        // The follower may have dropped the last response. Only one with records is requested again.
        if (!sentRecords) sentCompaction = CompactionProgress.NONE;
    }

    /** Whether the follower has named it since this was last asked: its leader is to hear of that, once. */
    boolean takeMoved() {
        boolean since = moved;
        moved = false;
        return since;
    }

    boolean isMoved() {
        return moved;
    }

    /** Whether the follower does not know yet how far it may believe. */
    boolean isToldLessThan(long highWatermark) {
        return sent.lacks(highWatermark);
    }

    /**
     * Whether the follower still holds what was deleted here, and was not told so: it deletes nothing before it hears
     * of it, and would bring it all back as the next leader.
     */
    boolean lacksLogStart(long logStart) {
        return wanted.logStartOffset() < logStart && sent.lacksLogStart(logStart);
    }

    /** Whether the follower has yet to be sent this progress of all replicas. */
    boolean lacksCompaction(CompactionProgress ofAll) {
        return !ofAll.equals(sentCompaction);
    }

    /** Its partition tells {@code pending} when there is more. */
    void watch(PendingFetch pending) {
        watch = pending;
    }

    boolean isWatched() {
        return watch != null && !watch.isDone();
    }

    /** The partition forgets whom to tell when it next looks. */
    void unwatch() {
        if (watch != null) watch.complete();
        watch = null;
    }

    /** Whether the follower has been given records from there and has not taken them. */
    boolean asksAgain() {
        return wanted.fetchOffset() == givenFrom;
    }

    /** Whether an answer must hold {@code data}; remembers it as told if so. */
    boolean isNews(PartitionData data) {
        sentRecords = data.records() != null && data.records().sizeInBytes() > 0;
        if (sentRecords) givenFrom = wanted.fetchOffset();
        CompactionProgress compaction = CompactionTag.read(data);
        boolean compactionChanged = lacksCompaction(compaction);
        sentCompaction = compaction;
        return sent.isNews(data) || compactionChanged;
    }

    /** The follower is not in sync. */
    CatchUp catchUp(LeaderThrottle throttle, int follower) {
        if (catchUp == null) catchUp = new CatchUp(throttle, follower, System.nanoTime());
        return catchUp;
    }

    void caughtUp() {
        catchUp = null;
    }

    /** For how long a throttle holds its records back; 0 or less: none does. */
    long throttledNanos() {
        return catchUp == null ? 0 : catchUp.waitNanos(System.nanoTime());
    }
}
