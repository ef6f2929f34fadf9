package akkord.actors.partition;

import akka.actor.typed.javadsl.ActorContext;
import akkord.actors.partition.core.ReplicaCore;
import akkord.actors.partition.core.ReplicaEffect;
import akkord.actors.partition.core.ReplicaEffect.Answer;
import akkord.actors.partition.core.ReplicaEffect.AnswerDeletion;
import akkord.actors.partition.core.ReplicaEffect.Flush;
import akkord.actors.partition.core.ReplicaEffect.Follow;
import akkord.actors.partition.core.ReplicaEffect.HighWatermarkMoved;
import akkord.actors.partition.core.ReplicaEffect.LeadershipChanged;
import akkord.actors.partition.core.ReplicaEffect.ProposeIsr;
import akkord.actors.partition.core.ReplicaEffect.ReportDamage;
import akkord.actors.partition.core.ReplicaEffect.ReportReturn;
import akkord.actors.partition.core.ReplicaEffect.StopFollowing;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.core.ReplicaState;
import akkord.actors.partition.core.ReplicaTimes;
import akkord.actors.partition.fetch.WaitingReaders;
import akkord.actors.partition.replication.Assignment;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.persistence.log.CopyEpochFile;
import akkord.protocol.config.Durability;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.time.SteadyTime;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Drives a replica's core: {@link #step} gives it an event, publishes its new state, and runs its effects. The classes that run
 * effects ({@link FollowerEffects}, {@link ControllerRequests}) do not know this one. The phases and their parts call it, and it
 * calls none of them. Only used on the replica's actor.
 */
final class Replica {

    final PartitionContext context;
    final TopicPartition partition;
    final ActorContext<PartitionMessage> actor;
    final Assignment assignment = new Assignment();
    final CurrentLog log;
    final PublishedView view;
    final ReplicaTier tier;
    final UnwrittenAppends unwritten;
    final WaitingReaders readers;
    final ControllerRequests controller;
    private final FollowerEffects follower;
    private final WakeTimer timer;
    private ReplicaCore core;
    private @Nullable UnreportedCopies copies;

    Replica(PartitionContext context, TopicPartition partition, ActorContext<PartitionMessage> actor) {
        this.context = context;
        this.partition = partition;
        this.actor = actor;
        this.core = newCore(context, partition);
        this.log = new CurrentLog(context.logs(), partition, actor.getSelf()::tell);
        this.view = new PublishedView(partition, context.registry(), actor.getSelf(), core);
        this.tier = new ReplicaTier(context, actor.getSelf());
        this.unwritten = new UnwrittenAppends(context.settings());
        this.readers = new WaitingReaders(context.settings().fetchWaitersMax());
        this.controller = new ControllerRequests(context, partition, assignment, actor.getSelf());
        this.follower = new FollowerEffects(
                context, partition, assignment, actor.getSelf().narrow(), log, readers);
        this.timer = new WakeTimer(actor);
    }

    private static ReplicaCore newCore(PartitionContext context, TopicPartition partition) {
        PartitionSettings bounds = context.settings();
        return new ReplicaCore(
                context.nodeId(), partition, bounds.durability(), bounds.ackWaitersMax(), times(context));
    }

    private static ReplicaTimes times(PartitionContext context) {
        return new ReplicaTimes(
                context.brokerSettings().now().number("replica.lag.time.max.ms"),
                context.settings().isrRetryInterval().toMillis(),
                context.settings().isrSettleInterval().toMillis(),
                context.settings().followRetryIntervalMin().toMillis(),
                context.settings().followRetryInterval().toMillis());
    }

    /** For queries and settings. Events go through {@link #step}. */
    ReplicaCore core() {
        return core;
    }

    /** Applies a topic's settings to the rules and to tiered storage. */
    void configure(TopicSettings settings) {
        Durability wanted = settings.durability();
        boolean isRefused =
                wanted == Durability.PAGE_CACHE && !context.lostRecords().mayLoseUnflushed();
        core().durability(isRefused ? null : wanted);
        core().flushAtLeast(settings.flushMessages(), settings.flushMillis());
        core().cleanupPolicy(settings.cleanupPolicy());
        tier.configure(settings);
    }

    ReplicaState state() {
        return core.state();
    }

    /** Consumers with {@code read_committed} read below it. */
    long lastStableOffset() {
        return log.lastStableOffset(core.state());
    }

    /** See {@link UnreportedCopies#heldFrom}. */
    long copiesHeldFrom() {
        return copies == null ? Long.MAX_VALUE : copies.heldFrom(core.state().leaderEpoch());
    }

    /** See {@link UnreportedCopies#report}. Needs an open log. */
    CompletionStage<Boolean> reportCopies() {
        return Objects.requireNonNull(copies).report(view.partition().view());
    }

    /** Replaces the core by a new one, after the log was deleted or set aside. */
    void resetCore() {
        core = newCore(context, partition);
    }

    /** Takes over a log that has just been opened. Its view is published together with the replica's role. */
    void opened(ReplicaLog newLog, ReplicaEvent.Assigned role) {
        log.opened(newLog);
        copies = new UnreportedCopies(newLog, context.copies());
        timer.reset();
        readers.logEndsAt(newLog.logEndOffset());
        core.on(logOpened(newLog), SteadyTime.millis());
        if (role.image().isBeingReassigned()) core.copiedIn(CopyEpochFile.read(newLog.folder()));
        step(role);
    }

    private ReplicaEvent logOpened(ReplicaLog newLog) {
        return new ReplicaEvent.LogOpened(
                newLog.logStartOffset(),
                newLog.logEndOffset(),
                newLog.flushedOffset(),
                newLog.lastEpoch(),
                context.logs().highWatermark(partition));
    }

    /** The state is published before the effects run, so that a woken reader finds it. */
    void step(ReplicaEvent event) {
        ReplicaState before = core.state();
        List<ReplicaEffect> effects = core.on(event, SteadyTime.millis());
        if (core.state() != before) publish();
        if (event instanceof ReplicaEvent.FollowerFetched fetched) view.followerStartsAt(fetched.logStartOffset());
        boolean compactionChanged = view.publishCompaction(core);
        if (compactionChanged
                || core.state().logEndOffset() != before.logEndOffset()
                || core.state().logStartOffset() != before.logStartOffset()) readers.logMoved();
        effects.forEach(this::run);
        if (event instanceof ReplicaEvent.Replicated && core.state().highWatermark() > before.highWatermark())
            readers.highWatermarkMoved(before.highWatermark(), core.state().highWatermark());
        if (core.state() != before) readers.stableBelow(lastStableOffset());
        timer.wakeAt(core.wakeAtMillis());
    }

    /** The {@link WakeTimer} has fired. */
    void woken() {
        timer.reset();
        step(new ReplicaEvent.TimePassed());
    }

    /** Refuses all waiting requests with {@code why}. */
    void stopServing(Refusal why) {
        List<ReplicaEffect> effects = core.on(new ReplicaEvent.StoppedServing(why), SteadyTime.millis());
        publish();
        effects.forEach(this::run);
    }

    void publish() {
        TopicId topicId = assignment.topicId();
        LogReader reader = tier.reader(core.state(), topicId, view.partition(), log.get());
        if (tier.isEnabled()) view.holdCopiesFrom(copiesHeldFrom());
        view.publish(
                core,
                lastStableOffset(),
                topicId,
                reader,
                tier.awaitsCatalog(core.state().logEndOffset()));
        tier.published();
    }

    private void run(ReplicaEffect effect) {
        if (effect instanceof Answer answer) answer.replyTo().send(answer.result());
        else if (effect instanceof HighWatermarkMoved moved) readers.highWatermarkMoved(moved.from(), moved.to());
        else if (effect instanceof Flush flush) log.flush(flush.upToOffset());
        else if (effect instanceof Follow follow) follow(follow.position());
        else if (effect instanceof StopFollowing) follower.stopFollowing();
        else if (effect instanceof AnswerDeletion deletion) Replies.send(deletion.replyTo(), deletion.result());
        else if (effect instanceof LeadershipChanged) leadershipChanged();
        else if (effect instanceof ProposeIsr propose) controller.proposeIsr(propose);
        else if (effect instanceof ReportReturn report) controller.reportReturn(report, log.opening());
        else if (effect instanceof ReportDamage report) controller.reportDamage(report);
        else step(follower.changeLog(effect));
    }

    /** The core fetches only after it has emptied a log that may be left from an earlier time as a replica. */
    private void follow(FetchPosition position) {
        ReplicaLog open = log.get();
        if (open != null && core.copiesInNewEpoch()) {
            CopyEpochFile.write(open.folder(), position.leaderEpoch());
            core.copiedIn(position.leaderEpoch());
        }
        follower.follow(position);
    }

    /** Unwritten appends are refused after those that waited for acknowledgement, so producers get responses in order. */
    private void leadershipChanged() {
        readers.leadershipChanged();
        Refusal why = core.refusals().ofLeaderRequest();
        if (why != null) unwritten.refuseAll(why);
    }

    /** See {@link PartitionContext#announce}. */
    void announce(String kind, String message) {
        context.announce(partition, kind, message);
    }

    TopicTraffic traffic() {
        return context.registry().allTraffic().of(partition.topic());
    }
}
