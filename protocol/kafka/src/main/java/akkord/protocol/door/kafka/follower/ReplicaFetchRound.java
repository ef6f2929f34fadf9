package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.connection.SliceRecords;
import akkord.protocol.door.kafka.fetch.FetchContext;
import akkord.protocol.door.kafka.fetch.FetchRound;
import akkord.protocol.door.kafka.fetch.FetchTerms;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.peer.CompactionTag;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.FollowerAgreement;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader.EpochEnd;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.AwaitLogEnd;
import akkord.protocol.partition.PartitionCommand.FollowerFetched;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PendingFetch;
import akkord.protocol.partition.TierStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the due partitions of a follower's session, up to the log end, after reporting the follower's positions to the
 * leaders. The caller that takes the reads owns the open slices.
 */
final class ReplicaFetchRound {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetchRound.class);

    private static final long UNKNOWN = -1;

    private final FetchContext context;
    private final Leaders leaders;
    private final LeaderThrottle throttle;
    private final ReplicaSession session;
    private final FetchTerms terms;
    private final List<Read> reads = new ArrayList<>();
    private final List<Leaders.Found.Leader> read = new ArrayList<>();
    private long bytes;
    private boolean urgent;
    private long throttledNanos = Long.MAX_VALUE;

    record Read(ReplicaTarget target, PartitionData data) {}

    ReplicaFetchRound(
            FetchContext context, Leaders leaders, LeaderThrottle throttle, ReplicaSession session, FetchTerms terms) {
        this.context = context;
        this.leaders = leaders;
        this.throttle = throttle;
        this.session = session;
        this.terms = terms;
    }

    /** Partitions that do not fit stay due and come first in the next round. */
    ReplicaFetchRound run() {
        for (ReplicaTarget target : session.due()) {
            if (bytes >= terms.bytesMax() && bytes > 0 && !target.isMoved()) continue;
            if (!target.isMoved() && target.throttledNanos() > 0) {
                holdBack(target);
                continue;
            }
            session.taken(target);
            reads.add(new Read(target, read(target)));
        }
        return this;
    }

    /** Skips a throttled partition, which stays due. */
    private void holdBack(ReplicaTarget target) {
        session.again(target);
        throttledNanos = Math.min(throttledNanos, target.throttledNanos());
    }

    /** The time until the first throttled partition may be read; {@link Long#MAX_VALUE} if none was throttled. */
    long throttledNanos() {
        return throttledNanos;
    }

    List<Read> reads() {
        return reads;
    }

    long bytes() {
        return bytes;
    }

    /** Whether a partition has a result that must be sent without waiting. */
    boolean isUrgent() {
        return urgent;
    }

    void discard() {
        for (Read read : reads) FetchRound.close(read.data());
    }

    /** Discards the reads and marks their partitions as due again. */
    void putBack() {
        discard();
        for (Read read : reads) if (!read.target().isWatched()) session.again(read.target());
    }

    /** Completes {@code fetch} when a partition that returned too few bytes grows. */
    void awaitMoreThan(PendingFetch fetch) {
        for (Leaders.Found.Leader leader : read) {
            PartitionView seen = leader.view();
            leader.partition().actor().tell(new AwaitLogEnd(fetch, seen.logEndOffset(), seen.leaderEpoch()));
        }
    }

    /** Whether consumers read from followers, which must then learn each high watermark at once. */
    boolean promptsHighWatermarks() {
        return context.settings().selectsReplicasByRack();
    }

    /** Whether a partition's high watermark has moved since it was sent to the follower. */
    boolean hasNewHighWatermark() {
        for (ReplicaTarget target : session.uncommitted())
            if (find(target) instanceof Leaders.Found.Leader leader
                    && target.lacksHighWatermark(leader.view().highWatermark())) return true;
        return false;
    }

    /** Completes {@code fetch} when the high watermark of a partition with uncommitted records differs from the one sent. */
    void awaitHighWatermarks(PendingFetch fetch) {
        // A completed fetch responds on this thread, and changes the set.
        for (ReplicaTarget target : List.copyOf(session.uncommitted())) {
            if (fetch.isDone()) return;
            if (!(find(target) instanceof Leaders.Found.Leader leader)) continue;
            if (target.lacksHighWatermark(leader.view().highWatermark())) fetch.complete();
            else fetch.awaitRecords(leader.partition(), leader.view());
        }
    }

    /** Adds the current high watermark of partitions in which the follower has uncommitted records. */
    void addHighWatermarks() {
        Set<ReplicaTarget> readNow = new HashSet<>();
        for (Read read : reads) readNow.add(read.target());
        for (Iterator<ReplicaTarget> all = session.uncommitted().iterator(); all.hasNext(); ) {
            ReplicaTarget target = all.next();
            if (readNow.contains(target)) continue;
            if (!(find(target) instanceof Leaders.Found.Leader leader)) {
                all.remove();
                continue;
            }
            PartitionView view = leader.view();
            reads.add(new Read(target, offsets(target, leader)));
            if (view.highWatermark() >= view.logEndOffset()) all.remove();
        }
    }

    /** Reports the unchanged positions of idle followers to their leaders. */
    void reportIdle(List<ReplicaTarget> idle) {
        for (ReplicaTarget target : idle) {
            if (!(find(target) instanceof Leaders.Found.Leader leader)) continue;
            tell(leader, target.wanted());
            // A watch misses a change between the read and its registration.
            if (target.lacksCompaction(leader.partition().compaction())) session.again(target);
        }
    }

    private Leaders.Found find(ReplicaTarget target) {
        return leaders.find(target.key(), target.wanted().currentLeaderEpoch());
    }

    private static PartitionData offsets(ReplicaTarget target, Leaders.Found.Leader leader) {
        PartitionView view = leader.view();
        PartitionData data = new PartitionData()
                .setPartitionIndex(target.key().partition())
                .setHighWatermark(view.highWatermark())
                .setLastStableOffset(view.lastStableOffset())
                .setLogStartOffset(view.localStartOffset())
                .setAbortedTransactions(null)
                .setRecords(MemoryRecords.EMPTY);
        return CompactionTag.write(data, leader.partition().compaction());
    }

    private PartitionData read(ReplicaTarget target) {
        boolean moved = target.takeMoved();
        Leaders.Found found = find(target);
        if (found instanceof Leaders.Found.Refused refused) return refusal(target, refused.why());
        Leaders.Found.Leader leader = (Leaders.Found.Leader) found;
        MetadataImage image = context.metadata().image();
        PartitionImage partition = image.partition(leader.view().partition()).orElse(null);
        if (partition == null || !isReplica(image, partition)) return refusal(target, Errors.NOT_LEADER_OR_FOLLOWER);
        PartitionData data = offsets(target, leader);
        FollowerAgreement agreement = agreement(leader, target.wanted());
        TierStatus tiers = tiersToCompare(leader, partition, target.wanted());
        if (tiers != null && !tiers.isLoaded()) return refusal(target, Errors.NOT_LEADER_OR_FOLLOWER);
        if (tiers != null
                && FollowerAgreement.lacksUnuploadedRecords(
                        target.wanted().logStartOffset(), leader.view().localStartOffset(), tiers.uploadOffset()))
            agreement = new FollowerAgreement.OutOfRange();
        boolean agreed = agreement == FollowerAgreement.Agreed.AGREED;
        if (!agreed && !stillLeads(leader)) return refusal(target, Errors.NOT_LEADER_OR_FOLLOWER);
        if (agreement instanceof FollowerAgreement.OutOfRange) fail(data, Errors.OFFSET_OUT_OF_RANGE);
        if (agreement instanceof FollowerAgreement.Diverging diverging) diverge(data, diverging.leaders());
        if (!agreed) return data;
        if (moved) tell(leader, target.wanted());
        // DeleteRecords waits for this follower, and an idle partition may have no other reason to respond.
        if (target.lacksLogStart(leader.view().localStartOffset())) urgent = true;
        if (target.lacksCompaction(leader.partition().compaction())) urgent = true;
        if (!partition.inSyncReplicas().contains(session.node()))
            return catchUp(image, partition, leader, target, data);
        target.caughtUp();
        return withRecords(leader, target, data, Integer.MAX_VALUE);
    }

    /**
     * Null unless a follower of a tiered partition has deleted more than its leader, and is not known to be complete. An empty log
     * never is: it has no epoch that shows its history.
     */
    private @Nullable TierStatus tiersToCompare(
            Leaders.Found.Leader leader, PartitionImage partition, FetchPartition wanted) {
        if (wanted.logStartOffset() <= leader.view().localStartOffset()) return null;
        return wanted.lastFetchedEpoch() >= 0 && partition.reliesOn(session.node())
                ? null
                : leader.log().tiers();
    }

    private PartitionData catchUp(
            MetadataImage image,
            PartitionImage partition,
            Leaders.Found.Leader leader,
            ReplicaTarget target,
            PartitionData data) {
        CatchUp catchUp = target.catchUp(throttle, session.node());
        int allowance =
                catchUp.allowance(image, partition, leader, target.wanted().fetchOffset(), System.nanoTime());
        if (allowance == 0) {
            holdBack(target);
            return data;
        }
        long before = bytes;
        PartitionData answer = withRecords(leader, target, data, allowance);
        // Respond now: if the read were put back, the throttle would count its bytes twice.
        if (catchUp.sent(bytes - before, leader.view().logEndOffset())) urgent = true;
        return answer;
    }

    private PartitionData withRecords(
            Leaders.Found.Leader leader, ReplicaTarget target, PartitionData data, int bytesMax) {
        LogAnswer<LogSlice> answer = slice(leader, target.wanted(), bytesMax);
        if (answer instanceof LogAnswer.Given<LogSlice> given) take(given.value(), leader, target, data);
        // The offset was in range a moment ago; the next fetch checks the changed log.
        else if (answer instanceof LogAnswer.OutOfRange) return refusal(target, Errors.NOT_LEADER_OR_FOLLOWER);
        else fail(data, Errors.KAFKA_STORAGE_ERROR);
        return data;
    }

    private static FollowerAgreement agreement(Leaders.Found.Leader leader, FetchPartition wanted) {
        PartitionView view = leader.view();
        return FollowerAgreement.check(
                leader.log().local()::endOffsetForEpoch,
                view.localStartOffset(),
                view.logEndOffset(),
                wanted.fetchOffset(),
                wanted.lastFetchedEpoch());
    }

    /**
     * A former leader may have truncated its log between the reads of its view and of its epochs, and that must not
     * make a follower truncate. A replica publishes its new role before it truncates, so checking the view again is
     * enough.
     */
    private static boolean stillLeads(Leaders.Found.Leader leader) {
        PartitionView now = leader.partition().view();
        return now.role() == PartitionView.Role.LEADER
                && now.leaderEpoch() == leader.view().leaderEpoch();
    }

    private void diverge(PartitionData data, EpochEnd leaders) {
        urgent = true;
        data.divergingEpoch().setEpoch(leaders.leaderEpoch()).setEndOffset(leaders.endOffset());
    }

    /**
     * Whether the node has a replica of the partition and the session has its current node epoch. Only then does its
     * position count.
     */
    private boolean isReplica(MetadataImage image, PartitionImage partition) {
        NodeImage follower = image.nodes().get(session.node());
        return follower != null
                && follower.epoch() == session.nodeEpoch()
                && partition.replicas().contains(session.node());
    }

    private LogAnswer<LogSlice> slice(Leaders.Found.Leader leader, FetchPartition wanted, int bytesMax) {
        int atMost = Math.min(bytesMax, terms.roomFor(wanted, bytes));
        long end = leader.view().logEndOffset();
        return leader.ask(() -> leader.log().local().read(wanted.fetchOffset(), end, atMost, bytes == 0));
    }

    private void tell(Leaders.Found.Leader leader, FetchPartition wanted) {
        leader.partition()
                .actor()
                .tell(new FollowerFetched(
                        session.node(),
                        session.nodeEpoch(),
                        leader.view().leaderEpoch(),
                        wanted.fetchOffset(),
                        wanted.logStartOffset(),
                        CompactionTag.read(wanted)));
    }

    /** Adds the slice to the response. An empty slice means no new records, or no room in this response. */
    private void take(LogSlice slice, Leaders.Found.Leader leader, ReplicaTarget target, PartitionData data) {
        PartitionView view = leader.view();
        if (slice.isCutShort()) urgent = true;
        if (slice.length() > 0) {
            ByteBuffer corrected =
                    target.isRefetching() ? lookForDamage(slice, target.wanted().fetchOffset(), leader) : null;
            data.setRecords(corrected == null ? new SliceRecords(slice) : MemoryRecords.readableRecords(corrected));
            bytes += slice.length();
            leader.partition().traffic().add(TopicTraffic.Count.REPLICATION_BYTES_OUT, slice.length());
            session.uncommitted().add(target);
            if (terms.bytesMin() > 1) read.add(leader);
            if (corrected != null) slice.close();
            return;
        }
        slice.close();
        if (target.wanted().fetchOffset() < view.logEndOffset()) session.again(target);
        else if (!target.isWatched()) watch(leader, target);
        boolean uncommitted = view.highWatermark() < view.logEndOffset();
        if (uncommitted || target.lacksHighWatermark(view.highWatermark()))
            session.uncommitted().add(target);
    }

    /**
     * Reports a corrupt batch to the partition. The slice is sent anyway; the next leader gives the follower an intact
     * copy.
     *
     * @return the batches with corrected leader epochs; null if the slice is to be sent as it is
     */
    private static @Nullable ByteBuffer lookForDamage(LogSlice slice, long wanted, Leaders.Found.Leader leader) {
        try {
            RefusedRecords checked =
                    RefusedRecords.check(slice, wanted, leader.log().local());
            // A former leader may have truncated its epochs since the read.
            if (!stillLeads(leader)) return null;
            ReportBadBatch damaged = checked.damage();
            if (damaged != null) leader.partition().actor().tell(damaged);
            return checked.corrected();
        } catch (IOException unreadable) {
            LOG.warn("{} cannot be read", leader.view().partition(), unreadable);
            return null;
        }
    }

    private void watch(Leaders.Found.Leader leader, ReplicaTarget target) {
        PartitionView view = leader.view();
        PendingFetch growth = new PendingFetch(1, () -> session.grew(target));
        target.watch(growth);
        leader.partition().actor().tell(new AwaitLogEnd(growth, view.logEndOffset(), view.leaderEpoch()));
    }

    private PartitionData refusal(ReplicaTarget target, Errors why) {
        PartitionData data = new PartitionData()
                .setPartitionIndex(target.key().partition())
                .setHighWatermark(UNKNOWN)
                .setLogStartOffset(UNKNOWN)
                .setAbortedTransactions(null)
                .setRecords(MemoryRecords.EMPTY);
        fail(data, why);
        return data;
    }

    private void fail(PartitionData data, Errors why) {
        urgent = true;
        data.setErrorCode(why.code());
    }
}
