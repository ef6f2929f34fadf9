package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.Receive;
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
import java.util.List;

/**
 * The message handlers of all phases of a replica. The defaults are those of a replica that is not serving: they refuse
 * with {@link #refusal()}, complete a fetch, or ignore the message. Every request is answered in every phase.
 */
abstract class Phase extends AbstractBehavior<PartitionMessage> {

    final ReplicaLifecycle lifecycle;
    final Replica replica;

    Phase(ReplicaLifecycle lifecycle) {
        super(lifecycle.replica.actor);
        this.lifecycle = lifecycle;
        this.replica = lifecycle.replica;
    }

    @Override
    public final Receive<PartitionMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Append.class, this::onAppend)
                .onMessage(OwnMessage.WriteNow.class, now -> onWriteNow())
                .onMessage(OwnMessage.Prepared.class, this::onPrepared)
                .onMessage(OwnMessage.Joined.class, this::onJoined)
                .onMessage(AwaitRecords.class, this::onAwaitRecords)
                .onMessage(AwaitCommitted.class, this::onAwaitCommitted)
                .onMessage(AwaitLogEnd.class, this::onAwaitLogEnd)
                .onMessage(ReplicaRecords.class, this::onReplicaRecords)
                .onMessage(FollowerFetched.class, fetched -> onReplicaEvent(event(fetched)))
                .onMessage(CutOff.class, news -> onReplicaEvent(new ReplicaEvent.CutOff(news.cutOff())))
                .onMessage(Diverged.class, this::onDiverged)
                .onMessage(OutOfRange.class, this::onOutOfRange)
                .onMessage(FollowFailed.class, this::onFollowFailed)
                .onMessage(OwnMessage.FollowAgain.class, this::onFollowAgain)
                .onMessage(OwnMessage.IsrAnswered.class, this::onIsrAnswered)
                .onMessage(OwnMessage.ReturnAnswered.class, this::onReturnAnswered)
                .onMessage(OwnMessage.FlushDone.class, this::onFlushDone)
                .onMessage(OwnMessage.Wake.class, now -> onWake())
                .onMessage(OwnMessage.Sweep.class, this::onSweep)
                .onMessage(OwnMessage.Background.class, background -> onBackground(background.turn()))
                .onMessage(OwnMessage.SettingsChanged.class, changed -> onSettingsChanged())
                .onMessage(OwnMessage.Tier.class, this::onTier)
                .onMessage(Assign.class, this::onAssign)
                .onMessage(DeleteRecords.class, this::onDeleteRecords)
                .onMessage(EndTransaction.class, this::onEndTransaction)
                .onMessage(AppendCopied.class, this::onAppendCopied)
                .onMessage(AbortCopiedTransactions.class, this::onAbortCopied)
                .onMessage(PartitionCommand.TruncateCopied.class, this::onTruncateCopied)
                .onMessage(DescribeProducers.class, this::onDescribeProducers)
                .onMessage(MoveLog.class, this::onMoveLog)
                .onMessage(OwnMessage.LogCopied.class, this::onLogCopied)
                .onMessage(OwnMessage.LookForSpace.class, now -> onLookForSpace())
                .onMessage(ReportDamage.class, this::onReportDamage)
                .onMessage(ReportBadBatch.class, this::onReportBadBatch)
                .onMessage(OwnMessage.DamageAnswered.class, this::onDamageAnswered)
                .onMessage(Close.class, this::onClose)
                .onMessage(StopWithShard.class, stop -> onStopWithShard())
                .onMessage(OwnMessage.LingerOver.class, now -> onLingerOver())
                .onSignal(PostStop.class, stop -> onPostStop())
                .build();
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
