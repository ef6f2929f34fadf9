package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.time.SteadyTime;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains an open log: retention by age and size, deletion of records on request, and expiry of idle producers. */
final class LogUpkeep {

    private static final Logger LOG = LoggerFactory.getLogger(LogUpkeep.class);
    private static final Duration REPORT_RETRY_PAUSE = Duration.ofMillis(200);

    private final Replica replica;
    private final ReplicaLog log;
    private final TierUpkeep tiers;

    LogUpkeep(Replica replica, ReplicaLog log, TierUpkeep tiers) {
        this.tiers = tiers;
        this.replica = replica;
        this.log = log;
    }

    void sweep(OwnMessage.Sweep due) throws DamagedLogException {
        switch (due) {
            case SEGMENTS -> {
                clean();
                reportCopies();
            }
            case COPIES_REPORTED -> {
                replica.publish();
                clean();
            }
            case PRODUCERS -> expireProducers();
            case PRODUCERS_CHECKPOINT -> log.checkpointProducers();
            case COMPACTION_PROGRESS -> replica.step(new ReplicaEvent.Compacted(log.compactionProgress()));
        }
    }

    private void clean() throws DamagedLogException {
        try {
            LocalPartition handle = replica.context.registry().handle(replica.partition);
            log.clean(
                    replica.context.nowMillis(),
                    Math.min(
                            replica.lastStableOffset(),
                            handle == null ? 0 : Math.min(handle.heldFrom(), replica.copiesHeldFrom())));
            replica.step(new ReplicaEvent.LogStartMoved(log.logStartOffset()));
        } catch (DamagedLogException damaged) {
            throw damaged;
        } catch (IOException trouble) {
            LOG.atWarn()
                    .addKeyValue("partition", replica.partition)
                    .setCause(trouble)
                    .log("could not delete or roll old segments; will retry");
        }
    }

    private void reportCopies() {
        if (replica.copiesHeldFrom() == Long.MAX_VALUE) return;
        ActorRef<PartitionMessage> self = replica.actor.getSelf();
        replica.reportCopies().thenAccept(isReported -> {
            if (isReported) self.tell(OwnMessage.Sweep.COPIES_REPORTED);
        });
    }

    private void expireProducers() {
        int expirationMillis = replica.context.brokerSettings().now().integer("producer.id.expiration.ms");
        log.producers().expire(replica.context.nowMillis(), expirationMillis);
    }

    /**
     * Answers at once only with a refusal. Otherwise the core answers when the followers have deleted the records too.
     */
    void deleteRecords(DeleteRecords delete, TopicSettings settings) {
        long before = delete.beforeOffset() == -1 ? replica.state().highWatermark() : delete.beforeOffset();
        Refusal why = delete.followsSource() ? null : refusalOfMirror();
        if (why == null) why = refuseDelete(before, settings);
        ReplicaTier.Term term = replica.tier.term();
        if (why == null && before > replica.copiesHeldFrom())
            why = repeatAfterReport(
                    new DeleteRecords(before, delete.deadlineMillis(), delete.followsSource(), delete.replyTo()));
        else if (why == null && term != null)
            tiers.deleteRecords(term, new DeleteRecords(before, delete.deadlineMillis(), delete.replyTo()));
        else if (why == null) why = deleteBelow(before, delete);
        if (why != null) Replies.send(delete.replyTo(), new DeleteRecordsResult(log.logStartOffset(), why));
    }

    /** Reports the log's copies, and then sends the request to this replica again. Returns a refusal once its deadline has passed. */
    private @Nullable Refusal repeatAfterReport(DeleteRecords delete) {
        if (SteadyTime.millis() > delete.deadlineMillis())
            return new Refusal(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the controller's node has not noted the dead letters and forwarded records in " + replica.partition
                            + " yet; retry");
        ActorRef<PartitionMessage> self = replica.actor.getSelf();
        replica.reportCopies().thenAccept(isReported -> {
            if (isReported) self.tell(delete);
            else replica.actor.scheduleOnce(REPORT_RETRY_PAUSE, self, delete);
        });
        return null;
    }

    private @Nullable Refusal refusalOfMirror() {
        PartitionCommand.Assign assign = replica.assignment.latest();
        return assign == null ? null : MirroredTopic.refusalOfWrite(replica.partition.topic(), assign.config());
    }

    private @Nullable Refusal refuseDelete(long before, TopicSettings settings) {
        if (settings.cleanupPolicy().compacts() && !settings.cleanupPolicy().deletes())
            return new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "records of " + replica.partition + " cannot be deleted: its cleanup.policy is compact");
        if (replica.state().leads() && !replica.view.isConfirmedLeader())
            return LeaderLease.unconfirmed(replica.partition);
        return replica.core().refusals().ofDeleteRecords(before);
    }

    private @Nullable Refusal deleteBelow(long before, DeleteRecords delete) {
        try {
            long start = log.advanceLogStart(before);
            replica.step(new ReplicaEvent.RecordsDeleted(start, before, delete.deadlineMillis(), delete.replyTo()));
            return null;
        } catch (IOException trouble) {
            return StorageRefusals.cannotWrite(replica.partition, log.folder(), trouble);
        }
    }
}
