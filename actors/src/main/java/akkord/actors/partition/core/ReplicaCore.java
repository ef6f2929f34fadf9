package akkord.actors.partition.core;

import akkord.actors.partition.core.ReplicaEffect.Answer;
import akkord.actors.partition.core.ReplicaEffect.Flush;
import akkord.actors.partition.core.ReplicaEffect.HighWatermarkMoved;
import akkord.actors.partition.core.ReplicaEffect.LeadershipChanged;
import akkord.actors.partition.core.ReplicaEvent.Assigned;
import akkord.actors.partition.core.ReplicaEvent.Compacted;
import akkord.actors.partition.core.ReplicaEvent.CutOff;
import akkord.actors.partition.core.ReplicaEvent.DamageAnswered;
import akkord.actors.partition.core.ReplicaEvent.DamageFound;
import akkord.actors.partition.core.ReplicaEvent.Diverged;
import akkord.actors.partition.core.ReplicaEvent.Flushed;
import akkord.actors.partition.core.ReplicaEvent.FollowFailed;
import akkord.actors.partition.core.ReplicaEvent.FollowerFetched;
import akkord.actors.partition.core.ReplicaEvent.IsrRefused;
import akkord.actors.partition.core.ReplicaEvent.IsrUnanswered;
import akkord.actors.partition.core.ReplicaEvent.LogCut;
import akkord.actors.partition.core.ReplicaEvent.LogOpened;
import akkord.actors.partition.core.ReplicaEvent.LogStartMoved;
import akkord.actors.partition.core.ReplicaEvent.OutOfRange;
import akkord.actors.partition.core.ReplicaEvent.RecordsDeleted;
import akkord.actors.partition.core.ReplicaEvent.Repeated;
import akkord.actors.partition.core.ReplicaEvent.Replicated;
import akkord.actors.partition.core.ReplicaEvent.ReturnAnswered;
import akkord.actors.partition.core.ReplicaEvent.SpaceChanged;
import akkord.actors.partition.core.ReplicaEvent.StoppedServing;
import akkord.actors.partition.core.ReplicaEvent.TimePassed;
import akkord.actors.partition.core.ReplicaEvent.Wrote;
import akkord.protocol.config.CleanupPolicy;
import akkord.protocol.config.Durability;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionView.Role;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules of one replica: it leads or follows as the controller says, moves its high watermark, and
 * answers producers when what they asked for is true.
 *
 * <pre>
 *   OFFLINE --LogOpened--> FOLLOWER <--Assigned--> LEADER
 *      ^------------------StoppedServing-------------'
 * </pre>
 *
 * <p>What concerns only a leader is in {@link LeaderState}, only a follower in {@link FollowerState}; the single decisions
 * that must not be wrong are in {@link ReplicationRules}. Not for more than one thread.
 */
public final class ReplicaCore {

    private final int nodeId;
    private final TopicPartition partition;
    private final Durability durabilityOfNode;
    private final int ackWaitersMax;
    private final ReplicaTimes times;
    private final ReplicationRules rules;

    /** Appends that wait for all in-sync replicas. */
    private final AckWaiters untilHighWatermark = new AckWaiters();

    private final DeletionWaiters deletions = new DeletionWaiters();

    private final FlushSchedule schedule = new FlushSchedule();
    private final FollowerState follower;
    private final ReopenedReplica reopened;
    private final DamagedReplica damaged;
    private final ReplicaCompaction compaction;
    private final CopyFlush copyFlush;

    private Durability durability;
    private ReplicaState state;
    private @Nullable LeaderState leader;
    /** Whether the durability has been page-cache at any time since the log was opened. */
    private boolean countedUnflushed;

    private boolean flushing;
    private boolean cutOff;
    private boolean compacts;
    private int copyEpoch = -1;

    /**
     * Caps the result of a flush that was running when the log was truncated: it does not cover records written
     * afterwards.
     */
    private long flushedAtMost = Long.MAX_VALUE;

    private long nowMillis;

    /** @param ackWaitersMax appends are refused while so many wait to be acknowledged */
    public ReplicaCore(
            int nodeId, TopicPartition partition, Durability durability, int ackWaitersMax, ReplicaTimes times) {
        this(nodeId, partition, durability, ackWaitersMax, times, ReplicationRules.KAFKA);
    }

    ReplicaCore(
            int nodeId,
            TopicPartition partition,
            Durability durability,
            int ackWaitersMax,
            ReplicaTimes times,
            ReplicationRules rules) {
        this.nodeId = nodeId;
        this.partition = partition;
        this.durabilityOfNode = durability;
        this.durability = durability;
        this.ackWaitersMax = ackWaitersMax;
        this.times = times;
        this.rules = rules;
        this.follower = new FollowerState(nodeId, times, rules);
        this.reopened = new ReopenedReplica(nodeId, times, rules);
        this.damaged = new DamagedReplica(nodeId, times, rules);
        this.compaction = new ReplicaCompaction(nodeId, rules);
        this.copyFlush = new CopyFlush(nodeId);
        this.state = ReplicaState.offline(
                new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, partition + " is not open yet; try again"));
    }

    public ReplicaState state() {
        return state;
    }

    /** On a leader, the log end offset when its epoch began; otherwise 0. */
    public long epochStartOffset() {
        return leader == null ? 0 : leader.epochStartOffset();
    }

    /** When the next {@link TimePassed} is due; {@link Long#MAX_VALUE} if there is no deadline. */
    public long wakeAtMillis() {
        long at = mayFlush() ? schedule.dueAtMillis() : Long.MAX_VALUE;
        at = Math.min(at, deletions.earliestDeadlineMillis());
        at = Math.min(at, untilHighWatermark.earliestDeadlineMillis());
        at = Math.min(at, follower.wakeAtMillis(nowMillis));
        at = Math.min(at, reopened.wakeAtMillis(nowMillis));
        at = Math.min(at, damaged.wakeAtMillis(nowMillis));
        return leader == null ? at : Math.min(at, leader.wakeAtMillis(state, nowMillis));
    }

    /** Sets the topic's {@code akkord.durability}; null for the node's. Applies from the next event. */
    public void durability(@Nullable Durability ofTopic) {
        countedUnflushed |= durability == Durability.PAGE_CACHE;
        durability = ofTopic == null ? durabilityOfNode : ofTopic;
    }

    /** Sets {@code flush.messages} and {@code flush.ms}. Applies from the next event. */
    public void flushAtLeast(long everyMessages, long everyMillis) {
        schedule.set(everyMessages, everyMillis);
    }

    /** Applies from the next event. */
    public void cleanupPolicy(CleanupPolicy policy) {
        compacts = policy.compacts();
    }

    /**
     * Notes that the log has been fetched into in this leader epoch, also by an earlier process. Removing a replica begins a new epoch, so
     * the copy can continue while that one lasts.
     */
    public void copiedIn(int leaderEpoch) {
        copyEpoch = leaderEpoch;
    }

    /** Whether a compacted log is being copied here in an epoch that {@link #copiedIn} has not got yet. */
    public boolean copiesInNewEpoch() {
        return compacts
                && state.leaderEpoch() != copyEpoch
                && state.image().addingReplicas().contains(nodeId);
    }

    public ReplicaCompaction compaction() {
        return compaction;
    }

    /** The checks that depend on the replica's state rather than on the batches. */
    public ReplicaRefusals refusals() {
        return new ReplicaRefusals(nodeId, partition, state, cutOff);
    }

    /** Whether the limit of appends waiting for acknowledgement is reached. */
    public boolean isCrowded() {
        return untilHighWatermark.size() >= ackWaitersMax;
    }

    /** Whether an accepted proposal may be applied now. If not, it is applied when it arrives with the metadata. */
    public boolean mayTakeAnswer(int minInsyncProposedWith) {
        return rules.mayTakeAnswer(minInsyncProposedWith, state);
    }

    /** The state of the repair of a damaged log. */
    public DamagedReplica damage() {
        return damaged;
    }

    /** Whether the fetch from {@code position} is the pending one. Responses to other fetches are outdated. */
    public boolean awaits(FetchPosition position) {
        return follower.awaits(position);
    }

    /** @param now monotonic time in milliseconds, for timeouts */
    public List<ReplicaEffect> on(ReplicaEvent event, long now) {
        nowMillis = now;
        List<ReplicaEffect> effects = new ArrayList<>();
        if (event instanceof LogOpened opened) {
            onLogOpened(opened);
            return effects;
        }
        if (event instanceof FollowerFetched fetched) onFollowerFetched(fetched, effects);
        else if (event instanceof Wrote wrote) onWrote(wrote, effects);
        else if (event instanceof Repeated repeated) onRepeated(repeated.append(), effects);
        else if (event instanceof Flushed flushed) onFlushed(flushed, effects);
        else if (event instanceof Replicated replicated) onReplicated(replicated, effects);
        else if (event instanceof TimePassed) onTimePassed(effects);
        else onRare(event, effects);
        answerDeletions(effects);
        flushIfNeeded(effects);
        boolean hasSuccessor = damaged.isFound()
                && leader != null
                && leader.isAnyFetching(state.image().eligibleLeaderReplicas(), nowMillis);
        damaged.report(state, hasSuccessor, nowMillis, effects);
        boolean mayFollow = reopened.takesPart() && damaged.mayFollow() && !copyFlush.isDue(state, nowMillis);
        follower.follow(state, mayFollow, durability, compaction.own(), nowMillis, effects);
        reopened.report(state, nowMillis, effects);
        return effects;
    }

    private void onRare(ReplicaEvent event, List<ReplicaEffect> effects) {
        if (event instanceof Assigned assigned) onAssigned(assigned, effects);
        else if (event instanceof CutOff news) onCutOff(news, effects);
        else if (event instanceof LogStartMoved moved) onLogStartMoved(moved);
        else if (event instanceof RecordsDeleted deleted) onRecordsDeleted(deleted);
        else if (event instanceof StoppedServing stopped) onStoppedServing(stopped, effects);
        else if (event instanceof IsrRefused refused) onIsrRefused(refused, effects);
        else if (event instanceof IsrUnanswered unanswered) onIsrUnanswered(unanswered, effects);
        else if (event instanceof Diverged diverged) follower.diverged(diverged, state, effects);
        else if (event instanceof OutOfRange outOfRange) follower.outOfRange(outOfRange, effects);
        else if (event instanceof FollowFailed failed) follower.failed(failed.position(), nowMillis);
        else if (event instanceof LogCut cut) onLogCut(cut);
        else if (event instanceof Compacted compacted) compaction.compacted(compacted.progress(), state);
        else if (event instanceof SpaceChanged space) follower.canWrite(space.enough());
        else if (event instanceof ReturnAnswered answered) onReturnAnswered(answered, effects);
        else if (event instanceof DamageFound found) damaged.found(found);
        else if (event instanceof DamageAnswered answered) damaged.answered(answered.decided(), state, nowMillis);
    }

    private void onLogOpened(LogOpened opened) {
        flushing = false;
        cutOff = false;
        flushedAtMost = Long.MAX_VALUE;
        schedule.opened(opened.flushedOffset());
        follower.reset();
        copyFlush.reset();
        compaction.logChanged();
        reopened.opened(state, opened, countedUnflushed ? state.logEndOffset() : durableHere());
        countedUnflushed = false;
        state = state.opened(opened);
    }

    private void onReturnAnswered(ReturnAnswered answered, List<ReplicaEffect> effects) {
        PartitionImage image = answered.image();
        if (reopened.takesPart()) return;
        if (image == null || !reopened.isEndedBy(image, state)) reopened.unanswered(nowMillis);
        else if (reopened.metadataShowAnswer(state))
            onAssigned(new Assigned(image, state.minInsyncReplicas()), effects);
    }

    /** Ignores an outdated assignment. One with the same epochs can only change settings. */
    private void onAssigned(Assigned assigned, List<ReplicaEffect> effects) {
        PartitionImage image = assigned.image();
        if (image.partitionEpoch() < state.partitionEpoch() || image.leaderEpoch() < state.leaderEpoch()) return;
        ReplicaState before = state;
        if (state.lastEpoch() > image.leaderEpoch()) reopened.logIsAhead(state.lastEpoch());
        reopened.metadataShow(image);
        Role role = image.leader() == nodeId && reopened.takesPart() ? Role.LEADER : Role.FOLLOWER;
        state = state.assigned(role, image, assigned.minInsyncReplicas());
        follower.assigned();
        follower.checkLog(
                compacts && image.leaderEpoch() != copyEpoch && rules.mayHaveBeenRemoved(before.image(), image, nodeId),
                state);
        compaction.assigned(before, state);
        if (role == Role.LEADER) lead(before);
        else leader = null;
        if (before.leads() && !state.leads()) refuseWaiters(refusals().notLeader(), effects);
        if (before.role() != role || before.leaderEpoch() != image.leaderEpoch()) effects.add(new LeadershipChanged());
        advance(effects);
        proposeIsr(effects);
    }

    private void lead(ReplicaState before) {
        if (leader == null) {
            leader = LeaderState.begin(nodeId, times, rules, state, nowMillis);
            state = state.withHighWatermark(rules.watermarkOfNewLeader(state));
        } else if (before.leaderEpoch() != state.leaderEpoch()) {
            leader = leader.next(state, nowMillis);
        } else if (before.partitionEpoch() != state.partitionEpoch()) {
            leader.assigned(state, nowMillis);
        }
    }

    private void onCutOff(CutOff news, List<ReplicaEffect> effects) {
        cutOff = news.cutOff();
        advance(effects);
    }

    private void onFollowerFetched(FollowerFetched fetched, List<ReplicaEffect> effects) {
        if (leader == null) return;
        if (leader.fetched(fetched, state, nowMillis))
            compaction.followerReported(fetched.node(), fetched.compaction(), state);
        advance(effects);
        if (!state.inSyncReplicas().contains(fetched.node())) proposeIsr(effects);
    }

    private void onIsrRefused(IsrRefused refused, List<ReplicaEffect> effects) {
        if (leader == null) return;
        leader.refused(refused, state, nowMillis);
        advance(effects);
    }

    private void onIsrUnanswered(IsrUnanswered unanswered, List<ReplicaEffect> effects) {
        if (leader == null) return;
        leader.unanswered(unanswered, state, nowMillis);
        proposeIsr(effects);
    }

    private void onWrote(Wrote wrote, List<ReplicaEffect> effects) {
        schedule.wrote(nowMillis);
        state = state.withLogEnd(wrote.logEndOffset(), state.leaderEpoch());
        for (WrittenAppend append : wrote.appends()) {
            // without acknowledgement, the producer was answered before the write
            if (waitsForCommit(append)) untilHighWatermark.add(append);
            else if (append.acks() != Acks.NONE) effects.add(appended(append));
        }
        advance(effects);
    }

    private void onRepeated(WrittenAppend append, List<ReplicaEffect> effects) {
        if (waitsForCommit(append)) untilHighWatermark.addRepeated(append);
        else effects.add(appended(append));
        advance(effects);
    }

    /** With acks=1 an append waits for no other replica and no disk. */
    private boolean waitsForCommit(WrittenAppend append) {
        return append.acks() == Acks.ALL || (append.acks() == Acks.LEADER && state.isOnlyReplicaThatMoves());
    }

    private void onReplicated(Replicated replicated, List<ReplicaEffect> effects) {
        if (!follower.awaits(replicated.position())) return;
        if (replicated.logEndOffset() > state.logEndOffset()) schedule.wrote(nowMillis);
        compaction.leaderReported(replicated.compaction());
        copyFlush.leaderReported(replicated.highWatermark());
        state = follower.replicated(replicated, state, effects);
    }

    private void onFlushed(Flushed flushed, List<ReplicaEffect> effects) {
        flushing = false;
        long offset = Math.min(Math.min(flushed.offset(), flushedAtMost), state.logEndOffset());
        flushedAtMost = Long.MAX_VALUE;
        state = state.withFlushed(Math.max(state.flushedOffset(), offset));
        copyFlush.flushed(state, nowMillis);
        advance(effects);
    }

    private void onLogStartMoved(LogStartMoved moved) {
        follower.logStartMoved();
        state = state.withLogStart(Math.max(state.logStartOffset(), moved.logStartOffset()));
    }

    private void onRecordsDeleted(RecordsDeleted deleted) {
        onLogStartMoved(new LogStartMoved(deleted.logStartOffset()));
        deletions.add(deleted);
    }

    /** Only the leader knows the followers' log start offsets, so a former leader refuses the waiting requests. */
    private void answerDeletions(List<ReplicaEffect> effects) {
        if (deletions.isEmpty()) return;
        if (leader == null) deletions.refuseAll(refusals().notLeader(), effects);
        else deletions.takeReached(leader.lowWatermark(state, nowMillis), effects);
        deletions.expire(nowMillis, refusals().deletionTimedOut(), effects);
    }

    private void onLogCut(LogCut cut) {
        follower.cut();
        copyFlush.reset();
        compaction.logChanged();
        state = state.cut(cut.logStartOffset(), cut.logEndOffset(), cut.lastEpoch());
        schedule.opened(state.flushedOffset());
        if (flushing) flushedAtMost = Math.min(flushedAtMost, cut.logEndOffset());
    }

    private void onTimePassed(List<ReplicaEffect> effects) {
        untilHighWatermark.expire(nowMillis, refusals().timedOut(), effects);
        proposeIsr(effects);
    }

    private void onStoppedServing(StoppedServing stopped, List<ReplicaEffect> effects) {
        leader = null;
        state = state.stopped(stopped.why());
        refuseWaiters(stopped.why(), effects);
        effects.add(new LeadershipChanged());
    }

    private void proposeIsr(List<ReplicaEffect> effects) {
        if (leader != null) leader.propose(state, nowMillis, effects);
    }

    /** Advances the high watermark as far as possible, and acknowledges the appends that waited for it. */
    private void advance(List<ReplicaEffect> effects) {
        if (leader == null) return;
        long before = state.highWatermark();
        long after = leader.committed(state, durableHere());
        if (after != before) state = state.withHighWatermark(after);
        if (state.isUnderMinInsync()) untilHighWatermark.refuseAll(refusals().notEnoughAfterAppend(), effects);
        else
            untilHighWatermark.takeBelow(rules.acknowledgedBelow(after, state.logEndOffset()), this::appended, effects);
        if (cutOff) refuseWaiters(refusals().cutOffFromOthers(), effects);
        // After the acknowledgements: a synchronous producer waits only for those, and filling a fetch takes longer.
        if (after != before) effects.add(new HighWatermarkMoved(before, after));
    }

    private long durableHere() {
        return durability == Durability.DISK ? state.flushedOffset() : state.logEndOffset();
    }

    /**
     * Runs one flush at a time; records written meanwhile share the next. With disk durability every write is flushed,
     * otherwise only as the topic's settings or a move require.
     */
    private void flushIfNeeded(List<ReplicaEffect> effects) {
        if (!mayFlush()) return;
        boolean isDue = schedule.isDue(state.logEndOffset(), nowMillis) || copyFlush.isDue(state, nowMillis);
        if (durability == Durability.PAGE_CACHE && !isDue) return;
        flushing = true;
        schedule.begun(state.logEndOffset());
        effects.add(new Flush(state.logEndOffset()));
    }

    private boolean mayFlush() {
        return !flushing
                && !follower.isCutting()
                && state.role() != Role.OFFLINE
                && state.flushedOffset() < state.logEndOffset();
    }

    private ReplicaEffect appended(WrittenAppend append) {
        return new Answer(
                append.replyTo(),
                new AppendResult.Appended(append.baseOffset(), append.logAppendTimeMillis(), state.logStartOffset()));
    }

    private void refuseWaiters(Refusal why, List<ReplicaEffect> effects) {
        untilHighWatermark.refuseAll(why, effects);
    }
}
