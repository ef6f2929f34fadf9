package akkord.actors.partition.fetch;

import akkord.actors.partition.core.ReplicaState;
import akkord.protocol.partition.PartitionCommand.AwaitCommitted;
import akkord.protocol.partition.PartitionCommand.AwaitLogEnd;
import akkord.protocol.partition.PartitionCommand.AwaitRecords;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PendingFetch;

/**
 * Fetches that found nothing to read in a replica's view. Consumers wait for the high watermark to move, or with {@code
 * read_committed} for the last stable offset. Followers wait for the log end or log start offset to move.
 */
public final class WaitingReaders {

    private final FetchWaiters consumers;
    private final FetchWaiters committed;
    private final FetchWaiters followers;
    private final ReadableBytes readable = new ReadableBytes();

    private long lastStableOffset;

    /** @param waitersMax the maximum number of waiting fetches of each kind */
    public WaitingReaders(int waitersMax) {
        this.consumers = new FetchWaiters(waitersMax);
        this.committed = new FetchWaiters(waitersMax);
        this.followers = new FetchWaiters(waitersMax);
    }

    /** Credits the fetch with the bytes committed since it read the view, then lets it wait for more. */
    public void await(AwaitRecords await, ReplicaState state) {
        boolean sameEpoch = serves(state, await.leaderEpoch());
        await(consumers, await.fetch(), sameEpoch, await.seenHighWatermark(), state.highWatermark());
    }

    public void awaitCommitted(AwaitCommitted await, ReplicaState state) {
        boolean sameEpoch = serves(state, await.leaderEpoch());
        await(committed, await.fetch(), sameEpoch, await.seenLastStableOffset(), lastStableOffset);
    }

    /** A follower serves the consumers of its rack. */
    private static boolean serves(ReplicaState state, int leaderEpoch) {
        return state.role() != PartitionView.Role.OFFLINE && state.leaderEpoch() == leaderEpoch;
    }

    private void await(FetchWaiters those, PendingFetch fetch, boolean sameEpoch, long seen, long present) {
        if (!sameEpoch) those.complete(fetch);
        else if (seen >= present) those.add(fetch);
        else those.addBehind(fetch, readable.between(seen, present));
    }

    /** As {@link #await}, for a follower: it reads up to the end of the log. */
    public void awaitLogEnd(AwaitLogEnd await, ReplicaState state) {
        boolean news = !state.leads()
                || state.leaderEpoch() != await.leaderEpoch()
                || await.seenLogEnd() < state.logEndOffset();
        if (news) followers.complete(await.fetch());
        else followers.add(await.fetch());
    }

    /** Restarts the byte count after the log was opened or truncated. */
    public void logEndsAt(long logEndOffset) {
        readable.reset(logEndOffset);
    }

    public void wrote(long logEndOffset, long bytes) {
        readable.wrote(logEndOffset, bytes);
    }

    public void highWatermarkMoved(long from, long to) {
        if (consumers.size() > 0) consumers.offer(readable.between(from, to));
    }

    /** Every transaction below {@code offset} has ended by now. */
    public void stableBelow(long offset) {
        long before = lastStableOffset;
        lastStableOffset = offset;
        if (offset > before && committed.size() > 0) committed.offer(readable.between(before, offset));
    }

    /** Wakes the followers: the log start, the log end or the compaction progress has changed. */
    public void logMoved() {
        followers.completeAll();
    }

    /** Completes all fetches, since another node may lead now. */
    public void leadershipChanged() {
        consumers.completeAll();
        committed.completeAll();
        followers.completeAll();
    }
}
