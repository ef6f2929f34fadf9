package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akkord.actors.partition.core.ReplicaCore;
import akkord.actors.partition.core.ReplicaEffect;
import akkord.actors.partition.core.ReplicaEffect.Answer;
import akkord.actors.partition.core.ReplicaEffect.AnswerDeletion;
import akkord.actors.partition.core.ReplicaEffect.Flush;
import akkord.actors.partition.core.ReplicaEffect.HighWatermarkMoved;
import akkord.actors.partition.core.ReplicaEffect.LeadershipChanged;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.core.ReplicaState;
import akkord.actors.partition.core.ReplicaTimes;
import akkord.actors.partition.fetch.WaitingReaders;
import akkord.actors.partition.replication.Assignment;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.time.SteadyTime;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The core of a replica and what runs its effects: each event goes in by {@link #step}, what the core has become is
 * published, and what it wants is done. The phases of the replica's actor share it, and only they touch it.
 */
final class Replica {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    final PartitionContext context;
    final TopicPartition partition;
    final ActorContext<Object> actor;
    final Assignment assignment = new Assignment();
    final CurrentLog log;
    final PublishedView view;
    final UnwrittenAppends unwritten;
    final WaitingReaders readers;
    final TroubleReports troubles;
    final MissingSpace space;
    final SelfRepair repair;
    private final ReplicationEffects replication;
    private final WakeTimer timer;
    private ReplicaCore core;
    private PartitionPhase phase = PartitionPhase.OPENING;

    Replica(PartitionContext context, TopicPartition partition, ActorContext<Object> actor) {
        this.context = context;
        this.partition = partition;
        this.actor = actor;
        this.core = newCore(context, partition);
        this.log = new CurrentLog(context.logs(), partition, actor.getSelf()::tell);
        this.view = new PublishedView(partition, context.registry(), actor.getSelf(), core);
        this.unwritten = new UnwrittenAppends(context.settings());
        this.readers = new WaitingReaders(context.settings().fetchWaitersMax());
        this.troubles = new TroubleReports(this);
        this.space = new MissingSpace(this);
        this.repair = new SelfRepair(this);
        this.replication = new ReplicationEffects(this);
        this.timer = new WakeTimer(actor);
        context.registry().count(phase, 1);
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

    /** To be asked; what happens is told by {@link #step}. */
    ReplicaCore core() {
        return core;
    }

    ReplicaState state() {
        return core.state();
    }

    /** Whatever comes of this partition here later is another replica, of which nobody knows anything yet. */
    void forgetState() {
        space.over();
        core = newCore(context, partition);
        repair.forget();
    }

    /** Takes over a log that was opened; nobody sees it before the replica has its role. */
    void opened(ReplicaLog newLog, ReplicaEvent.Assigned role) {
        log.opened(newLog);
        timer.reset();
        readers.logEndsAt(newLog.logEndOffset());
        core.on(logOpened(newLog), SteadyTime.millis());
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

    /** Asks the core, publishes what it has become, then runs what it wants done. */
    void step(ReplicaEvent event) {
        ReplicaState before = core.state();
        List<ReplicaEffect> wanted = core.on(event, SteadyTime.millis());
        if (core.state() != before) publish();
        boolean compactionChanged = view.publishCompaction(core);
        if (compactionChanged
                || core.state().logEndOffset() != before.logEndOffset()
                || core.state().logStartOffset() != before.logStartOffset()) readers.logMoved();
        wanted.forEach(this::run);
        if (core.state() != before) readers.stableBelow(lastStableOffset());
        timer.wakeAt(core.wakeAtMillis());
    }

    void woken() {
        timer.reset();
        step(new ReplicaEvent.TimePassed());
    }

    /** Everyone who waits is told {@code why}. */
    void stopServing(Refusal why) {
        List<ReplicaEffect> wanted = core.on(new ReplicaEvent.StoppedServing(why), SteadyTime.millis());
        publish();
        wanted.forEach(this::run);
    }

    void publish() {
        view.publish(core, lastStableOffset(), assignment.topicId(), log.get());
    }

    /** Readers of committed records read below it. */
    long lastStableOffset() {
        return log.lastStableOffset(core.state());
    }

    private void run(ReplicaEffect effect) {
        if (effect instanceof Answer answer) answer.replyTo().send(answer.result());
        else if (effect instanceof AnswerDeletion deletion) Replies.send(deletion.replyTo(), deletion.result());
        else if (effect instanceof HighWatermarkMoved moved) readers.highWatermarkMoved(moved.from(), moved.to());
        else if (effect instanceof LeadershipChanged) leadershipChanged();
        else if (effect instanceof Flush flush) log.flush(flush.upToOffset());
        else replication.run(effect);
    }

    /** Appends are refused behind those that wait to be acknowledged and before whatever comes now. */
    private void leadershipChanged() {
        readers.leadershipChanged();
        Refusal why = core.refusals().ofLeaderRequest();
        if (why != null) unwritten.refuseAll(why);
    }

    boolean isOffline() {
        return phase == PartitionPhase.OFFLINE;
    }

    /** The one place where the phase changes. */
    Behavior<Object> become(PartitionPhase next, String why, Behavior<Object> behavior) {
        LOG.atDebug()
                .addKeyValue("partition", partition)
                .addKeyValue("from", phase)
                .addKeyValue("to", next)
                .log(why);
        context.registry().count(phase, -1);
        context.registry().count(next, 1);
        phase = next;
        return behavior;
    }

    /** The actor ends: the replica is in no phase any more. */
    void ended() {
        context.registry().count(phase, -1);
    }

    /** For the people who run the cluster. */
    void announce(String kind, String message) {
        context.events()
                .tell(
                        kind,
                        message,
                        Map.of("topic", partition.topic(), "partition", Integer.toString(partition.partition())));
    }

    TopicTraffic traffic() {
        return context.registry().allTraffic().of(partition.topic());
    }
}
