package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.LogTurn;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.AbortCopiedTransactions;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.PartitionCommand.AppendCopied;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DescribeProducers;
import akkord.protocol.partition.PartitionCommand.Diverged;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.FollowFailed;
import akkord.protocol.partition.PartitionCommand.MoveLog;
import akkord.protocol.partition.PartitionCommand.ReplicaRecords;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.partition.PartitionCommand.ReportDamage;
import akkord.protocol.partition.PartitionMessage;
import java.io.IOException;

/**
 * The log is open, and the replica leads or follows as the core decides. Previous: {@link Opening}. Next: {@link
 * Offline}, {@link Closing}.
 *
 * <p>{@link AppendIntake} handles producers' appends, {@link Follower} the leader's records, and {@link LogUpkeep}
 * maintenance. This class applies the controller's assignments.
 */
final class Serving extends Phase {

    private final ReplicaLog log;
    private final AppendIntake appends;
    private final Follower follower;
    private final LogUpkeep upkeep;
    private final TierUpkeep tiers;
    private final LogRelocation relocation;
    private TopicSettings settings;

    Serving(ReplicaLifecycle lifecycle, ReplicaLog log, TopicSettings settings) {
        super(lifecycle);
        this.log = log;
        this.settings = settings;
        this.appends = new AppendIntake(replica, lifecycle.space, log, settings);
        Assign assign = replica.assignment.latest();
        if (assign != null) appends.updateMirror(assign.config());
        this.follower = new Follower(replica, lifecycle.space, lifecycle.repair, log);
        this.tiers = new TierUpkeep(replica, log);
        this.upkeep = new LogUpkeep(replica, log, tiers);
        this.relocation = new LogRelocation(replica, log);
    }

    // Producers

    @Override
    Behavior<PartitionMessage> onAppend(Append append) {
        if (tiers.refusalOfWrite() != null) return super.onAppend(append);
        try {
            appends.take(append);
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onPrepared(OwnMessage.Prepared prepared) {
        try {
            appends.takePrepared(prepared.append(), prepared.outcome());
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onJoined(OwnMessage.Joined joined) {
        try {
            appends.takeJoined(joined);
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onEndTransaction(EndTransaction end) {
        if (tiers.refusalOfWrite() != null) return super.onEndTransaction(end);
        try {
            appends.endTransaction(end);
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    /** Writes the queued appends first, since the command names the log end offset. */
    @Override
    Behavior<PartitionMessage> onAppendCopied(AppendCopied copy) {
        Behavior<PartitionMessage> next = write();
        try {
            if (next != this || tiers.refusalOfWrite() != null) super.onAppendCopied(copy);
            else appends.copyWriter(settings).append(copy);
            return next;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onAbortCopied(AbortCopiedTransactions abort) {
        Behavior<PartitionMessage> next = write();
        try {
            if (next != this || tiers.refusalOfWrite() != null) super.onAbortCopied(abort);
            else appends.copyWriter(settings).abort(abort);
            return next;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onTruncateCopied(PartitionCommand.TruncateCopied truncate) {
        Behavior<PartitionMessage> next = write();
        if (next != this) super.onTruncateCopied(truncate);
        else appends.copyWriter(settings).truncate(truncate);
        return next;
    }

    @Override
    Behavior<PartitionMessage> onWriteNow() {
        return write();
    }

    /** Writes the queued appends. Returns another phase if the log turns out to be damaged. */
    private Behavior<PartitionMessage> write() {
        try {
            appends.write();
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onDescribeProducers(DescribeProducers describe) {
        Replies.send(describe.replyTo(), KnownProducers.of(log.producers()));
        return this;
    }

    // Other replicas

    @Override
    Behavior<PartitionMessage> onReplicaRecords(ReplicaRecords records) {
        try {
            follower.onRecords(records);
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onDiverged(Diverged diverged) {
        follower.onDiverged(diverged);
        return this;
    }

    @Override
    Behavior<PartitionMessage> onOutOfRange(PartitionCommand.OutOfRange range) {
        tiers.onOutOfRange(range);
        return this;
    }

    @Override
    Behavior<PartitionMessage> onFollowFailed(FollowFailed failed) {
        replica.step(new ReplicaEvent.FollowFailed(failed.position()));
        return this;
    }

    @Override
    Behavior<PartitionMessage> onFollowAgain(OwnMessage.FollowAgain again) {
        follower.onAgain(again);
        return this;
    }

    @Override
    Behavior<PartitionMessage> onReplicaEvent(ReplicaEvent event) {
        replica.step(event);
        return this;
    }

    // Decisions of the controller

    @Override
    Behavior<PartitionMessage> onAssign(Assign assign) {
        boolean asksForLess = replica.assignment.isCaughtUpBy(assign)
                && settings.minInsyncReplicas() < replica.state().minInsyncReplicas();
        return asksForLess || replica.assignment.isNews(assign) ? take(assign) : this;
    }

    /** An accepted proposal is applied like an assignment, before it arrives with the metadata. */
    @Override
    Behavior<PartitionMessage> onIsrAnswered(OwnMessage.IsrAnswered answered) {
        IsrChanged outcome = answered.outcome();
        if (outcome != null && outcome.image() != null)
            return replica.core().mayTakeAnswer(answered.minInsyncReplicas()) ? takeDecided(outcome.image()) : this;
        ErrorCode why =
                outcome == null || outcome.why() == null ? null : outcome.why().code();
        replica.step(
                why == null
                        ? new ReplicaEvent.IsrUnanswered(answered.partitionEpoch())
                        : new ReplicaEvent.IsrRefused(answered.partitionEpoch(), why));
        return this;
    }

    /** Ignores a response for an earlier opening of the log, which does not cover later losses. */
    @Override
    Behavior<PartitionMessage> onReturnAnswered(OwnMessage.ReturnAnswered answered) {
        if (replica.log.isOpening(answered.opening())) replica.step(new ReplicaEvent.ReturnAnswered(answered.image()));
        return this;
    }

    private Behavior<PartitionMessage> takeDecided(PartitionImage image) {
        Assign decided = replica.assignment.answered(image);
        return decided == null ? this : take(decided);
    }

    private Behavior<PartitionMessage> take(Assign assign) {
        Behavior<PartitionMessage> next = write();
        replica.assignment.take(assign);
        if (next == this) follow(assign);
        return next;
    }

    @Override
    Behavior<PartitionMessage> onSettingsChanged() {
        Behavior<PartitionMessage> next = write();
        Assign assign = replica.assignment.latest();
        if (next == this && assign != null) follow(assign);
        return next;
    }

    /** Applies the role, the topic's settings and the node's defaults. */
    private void follow(Assign assign) {
        settings = replica.context.brokerSettings().ofTopic(assign.config());
        appends.updateSettings(settings);
        appends.updateMirror(assign.config());
        log.updateSettings(settings);
        replica.configure(settings);
        int minInSync = replica.assignment.minInSync(settings, replica.state().minInsyncReplicas());
        replica.step(new ReplicaEvent.Assigned(assign.image(), minInSync));
        lifecycle.repair.decided(assign.image());
    }

    // The log and time

    @Override
    Behavior<PartitionMessage> onDeleteRecords(DeleteRecords delete) {
        Behavior<PartitionMessage> next = write();
        if (next == this) upkeep.deleteRecords(delete, settings);
        else super.onDeleteRecords(delete);
        return next;
    }

    /** Writes the queued appends first, since they decide whether the log may continue from the store. */
    @Override
    Behavior<PartitionMessage> onTier(OwnMessage.Tier message) {
        Behavior<PartitionMessage> next = write();
        if (next == this) tiers.on(message);
        return next;
    }

    @Override
    Behavior<PartitionMessage> onSweep(OwnMessage.Sweep due) {
        try {
            upkeep.sweep(due);
            lifecycle.repair.advance();
            return this;
        } catch (DamagedLogException damaged) {
            return Offline.damaged(lifecycle, damaged);
        }
    }

    @Override
    Behavior<PartitionMessage> onBackground(LogTurn<?> turn) {
        turn.take(replica.lastStableOffset());
        return this;
    }

    @Override
    Behavior<PartitionMessage> onMoveLog(MoveLog move) {
        relocation.begin(move.folder());
        return this;
    }

    /** Writes the queued appends to the old folder before the move continues. */
    @Override
    Behavior<PartitionMessage> onLogCopied(OwnMessage.LogCopied copied) {
        if (!replica.log.isOpening(copied.opening())) return this;
        Behavior<PartitionMessage> next = write();
        if (next != this) return next;
        try {
            relocation.continueMove();
            return this;
        } catch (IOException trouble) {
            return Offline.unusable(lifecycle, trouble);
        }
    }

    @Override
    Behavior<PartitionMessage> onFlushDone(OwnMessage.FlushDone done) {
        if (!replica.log.isOpening(done.opening())) return this;
        Throwable failure = done.failure();
        if (failure != null)
            return Offline.enter(
                    lifecycle, StorageRefusals.cannotFlush(replica.partition, log.folder(), failure), false);
        replica.step(new ReplicaEvent.Flushed(done.offset()));
        return this;
    }

    @Override
    Behavior<PartitionMessage> onReportDamage(ReportDamage damage) {
        return lifecycle.repair.isEmptyReplacement() ? this : Offline.damaged(lifecycle, damage.message());
    }

    /** The rest of the log is usable, so the replica keeps serving until another can take over. */
    @Override
    Behavior<PartitionMessage> onReportBadBatch(ReportBadBatch bad) {
        lifecycle.repair.found(bad);
        return this;
    }

    @Override
    Behavior<PartitionMessage> onDamageAnswered(OwnMessage.DamageAnswered answered) {
        Assign decided = lifecycle.repair.answered(answered.decided());
        return decided == null ? this : Opening.copyAnew(lifecycle, decided);
    }

    @Override
    Behavior<PartitionMessage> onWake() {
        replica.woken();
        return this;
    }

    /** Writes the queued appends first; closing the log then answers their producers. */
    @Override
    Behavior<PartitionMessage> onClose(Close close) {
        write();
        return Closing.begin(lifecycle, close);
    }

    @Override
    Refusal refusal() {
        Refusal why = replica.core().refusals().ofLeaderRequest();
        if (why == null) why = tiers.refusalOfWrite();
        return why != null ? why : StorageRefusals.closed(replica.partition);
    }
}
