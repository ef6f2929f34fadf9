package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.ExtensibleBehavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.LogTurn;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.AbortCopiedTransactions;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.PartitionCommand.AppendCopied;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.AwaitCommitted;
import akkord.protocol.partition.PartitionCommand.AwaitLogEnd;
import akkord.protocol.partition.PartitionCommand.AwaitRecords;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionCommand.CutOff;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.PartitionCommand.DescribeProducers;
import akkord.protocol.partition.PartitionCommand.Diverged;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.FollowFailed;
import akkord.protocol.partition.PartitionCommand.FollowerFetched;
import akkord.protocol.partition.PartitionCommand.MoveLog;
import akkord.protocol.partition.PartitionCommand.OutOfRange;
import akkord.protocol.partition.PartitionCommand.ProducersResult;
import akkord.protocol.partition.PartitionCommand.ReplicaRecords;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.partition.PartitionCommand.ReportDamage;
import akkord.protocol.partition.PartitionCommand.StopWithShard;
import akkord.protocol.partition.PartitionCommand.TransactionEnded;
import akkord.protocol.partition.PartitionMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The message handlers of all phases of a replica. The defaults are those of a replica that is not serving: they refuse
 * with {@link #refusal()}, complete a fetch, or ignore the message. Every request is answered in every phase.
 */
abstract class Phase extends ExtensibleBehavior<PartitionMessage> {

    /** Static, because Akka's builder would take 2 KiB in each of a node's many replicas. */
    private static final Map<Class<?>, BiFunction<Phase, PartitionMessage, Behavior<PartitionMessage>>> ROWS =
            new HashMap<>();

    static {
        row(Append.class, Phase::onAppend);
        row(OwnMessage.WriteNow.class, (phase, now) -> phase.onWriteNow());
        row(OwnMessage.Prepared.class, Phase::onPrepared);
        row(OwnMessage.Joined.class, Phase::onJoined);
        row(AwaitRecords.class, Phase::onAwaitRecords);
        row(AwaitCommitted.class, Phase::onAwaitCommitted);
        row(AwaitLogEnd.class, Phase::onAwaitLogEnd);
        row(ReplicaRecords.class, Phase::onReplicaRecords);
        row(FollowerFetched.class, (phase, fetched) -> phase.onReplicaEvent(event(fetched)));
        row(CutOff.class, (phase, news) -> phase.onReplicaEvent(new ReplicaEvent.CutOff(news.cutOff())));
        row(Diverged.class, Phase::onDiverged);
        row(OutOfRange.class, Phase::onOutOfRange);
        row(FollowFailed.class, Phase::onFollowFailed);
        row(OwnMessage.FollowAgain.class, Phase::onFollowAgain);
        row(OwnMessage.IsrAnswered.class, Phase::onIsrAnswered);
        row(OwnMessage.ReturnAnswered.class, Phase::onReturnAnswered);
        row(OwnMessage.FlushDone.class, Phase::onFlushDone);
        row(OwnMessage.Wake.class, (phase, now) -> phase.onWake());
        row(OwnMessage.Sweep.class, Phase::onSweep);
        row(OwnMessage.Background.class, (phase, background) -> phase.onBackground(background.turn()));
        row(OwnMessage.SettingsChanged.class, (phase, changed) -> phase.onSettingsChanged());
        row(OwnMessage.Tier.class, Phase::onTier);
        row(Assign.class, Phase::onAssign);
        row(DeleteRecords.class, Phase::onDeleteRecords);
        row(EndTransaction.class, Phase::onEndTransaction);
        row(AppendCopied.class, Phase::onAppendCopied);
        row(AbortCopiedTransactions.class, Phase::onAbortCopied);
        row(PartitionCommand.TruncateCopied.class, Phase::onTruncateCopied);
        row(DescribeProducers.class, Phase::onDescribeProducers);
        row(MoveLog.class, Phase::onMoveLog);
        row(OwnMessage.LogCopied.class, Phase::onLogCopied);
        row(OwnMessage.LookForSpace.class, (phase, now) -> phase.onLookForSpace());
        row(ReportDamage.class, Phase::onReportDamage);
        row(ReportBadBatch.class, Phase::onReportBadBatch);
        row(OwnMessage.DamageAnswered.class, Phase::onDamageAnswered);
        row(Close.class, Phase::onClose);
        row(StopWithShard.class, (phase, stop) -> phase.onStopWithShard());
        row(OwnMessage.LingerOver.class, (phase, now) -> phase.onLingerOver());
    }

    final ReplicaLifecycle lifecycle;
    final Replica replica;

    Phase(ReplicaLifecycle lifecycle) {
        this.lifecycle = lifecycle;
        this.replica = lifecycle.replica;
    }

    private static <M extends PartitionMessage> void row(
            Class<M> kind, BiFunction<Phase, M, Behavior<PartitionMessage>> handler) {
        ROWS.put(kind, (phase, message) -> handler.apply(phase, kind.cast(message)));
    }

    @Override
    public final Behavior<PartitionMessage> receive(
            TypedActorContext<PartitionMessage> actor, PartitionMessage message) {
        Class<?> kind = message instanceof OwnMessage.Tier ? OwnMessage.Tier.class : message.getClass();
        var handler = ROWS.get(kind);
        return handler == null ? Behaviors.unhandled() : handler.apply(this, message);
    }

    @Override
    public final Behavior<PartitionMessage> receiveSignal(TypedActorContext<PartitionMessage> actor, Signal signal) {
        return signal instanceof PostStop ? onPostStop() : Behaviors.unhandled();
    }

    /** The error with which this phase refuses requests. */
    abstract Refusal refusal();

    abstract Behavior<PartitionMessage> onAssign(Assign assign);

    abstract Behavior<PartitionMessage> onClose(Close close);

    /** Closes and lingers as usual. Phases in which the replica is not registered override this to stop at once. */
    Behavior<PartitionMessage> onStopWithShard() {
        return onClose(new Close(false, closed -> {}));
    }

    Behavior<PartitionMessage> onAppend(Append append) {
        PendingAppend pending = new PendingAppend(append).countedIn(replica.traffic());
        pending.refuse(refusal());
        pending.release();
        return this;
    }

    Behavior<PartitionMessage> onAwaitRecords(AwaitRecords await) {
        replica.readers.await(await, replica.state());
        return this;
    }

    private static ReplicaEvent event(FollowerFetched fetched) {
        return new ReplicaEvent.FollowerFetched(
                fetched.node(),
                fetched.nodeEpoch(),
                fetched.leaderEpoch(),
                fetched.fetchOffset(),
                fetched.logStartOffset(),
                fetched.compaction());
    }

    Behavior<PartitionMessage> onOutOfRange(OutOfRange range) {
        return this;
    }

    /** Ignored: the leader epoch or the fetch that it is for has ended. */
    Behavior<PartitionMessage> onTier(OwnMessage.Tier message) {
        return this;
    }

    /** Releases the records unused. */
    Behavior<PartitionMessage> onReplicaRecords(ReplicaRecords records) {
        records.batches().release().run();
        return this;
    }

    Behavior<PartitionMessage> onDiverged(Diverged diverged) {
        return this;
    }

    Behavior<PartitionMessage> onFollowFailed(FollowFailed failed) {
        return this;
    }

    Behavior<PartitionMessage> onFollowAgain(OwnMessage.FollowAgain again) {
        return this;
    }

    Behavior<PartitionMessage> onIsrAnswered(OwnMessage.IsrAnswered answered) {
        return this;
    }

    /** Ignored: a replica reports again when its log is next opened. */
    Behavior<PartitionMessage> onReturnAnswered(OwnMessage.ReturnAnswered answered) {
        return this;
    }

    /** A replication event that concerns only the core. */
    Behavior<PartitionMessage> onReplicaEvent(ReplicaEvent event) {
        return this;
    }

    private Behavior<PartitionMessage> onLookForSpace() {
        lifecycle.space.look();
        return this;
    }

    private Behavior<PartitionMessage> onAwaitCommitted(AwaitCommitted await) {
        replica.readers.awaitCommitted(await, replica.state());
        return this;
    }

    private Behavior<PartitionMessage> onAwaitLogEnd(AwaitLogEnd await) {
        replica.readers.awaitLogEnd(await, replica.state());
        return this;
    }

    Behavior<PartitionMessage> onDeleteRecords(DeleteRecords delete) {
        long start = replica.state().logStartOffset();
        Replies.send(delete.replyTo(), new DeleteRecordsResult(start, refusal()));
        return this;
    }

    Behavior<PartitionMessage> onEndTransaction(EndTransaction end) {
        Replies.send(end.replyTo(), new TransactionEnded(refusal()));
        return this;
    }

    Behavior<PartitionMessage> onAppendCopied(AppendCopied copy) {
        copy.batches().release().run();
        Replies.send(copy.replyTo(), new AppendResult.NotAppended(refusal()));
        return this;
    }

    Behavior<PartitionMessage> onAbortCopied(AbortCopiedTransactions abort) {
        Replies.send(abort.replyTo(), new AppendResult.NotAppended(refusal()));
        return this;
    }

    Behavior<PartitionMessage> onTruncateCopied(PartitionCommand.TruncateCopied truncate) {
        Replies.send(truncate.replyTo(), new AppendResult.NotAppended(refusal()));
        return this;
    }

    Behavior<PartitionMessage> onDescribeProducers(DescribeProducers describe) {
        Replies.send(describe.replyTo(), new ProducersResult(List.of(), refusal()));
        return this;
    }

    Behavior<PartitionMessage> onWriteNow() {
        return this;
    }

    /** Ignored: the append was refused when the replica stopped serving. */
    Behavior<PartitionMessage> onPrepared(OwnMessage.Prepared prepared) {
        return this;
    }

    /** Ignored: the waiting appends were refused when the replica stopped serving. */
    Behavior<PartitionMessage> onJoined(OwnMessage.Joined joined) {
        return this;
    }

    Behavior<PartitionMessage> onFlushDone(OwnMessage.FlushDone done) {
        return this;
    }

    Behavior<PartitionMessage> onWake() {
        return this;
    }

    Behavior<PartitionMessage> onSweep(OwnMessage.Sweep due) {
        return this;
    }

    Behavior<PartitionMessage> onBackground(LogTurn<?> turn) {
        turn.refuse();
        return this;
    }

    /** Ignored: the settings are read when the log is opened. */
    Behavior<PartitionMessage> onSettingsChanged() {
        return this;
    }

    /** Ignored: the log stays in its folder. */
    Behavior<PartitionMessage> onMoveLog(MoveLog move) {
        return this;
    }

    Behavior<PartitionMessage> onLogCopied(OwnMessage.LogCopied copied) {
        return this;
    }

    Behavior<PartitionMessage> onReportDamage(ReportDamage damage) {
        return this;
    }

    Behavior<PartitionMessage> onReportBadBatch(ReportBadBatch bad) {
        return this;
    }

    /** Ignored: a closed replica needs no repair. */
    Behavior<PartitionMessage> onDamageAnswered(OwnMessage.DamageAnswered answered) {
        return this;
    }

    Behavior<PartitionMessage> onLingerOver() {
        return this;
    }

    private Behavior<PartitionMessage> onPostStop() {
        Closing.stopped(lifecycle);
        return this;
    }
}
