package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaEffect;
import akkord.actors.partition.core.ReplicaEffect.AdvanceLogStart;
import akkord.actors.partition.core.ReplicaEffect.Follow;
import akkord.actors.partition.core.ReplicaEffect.ProposeIsr;
import akkord.actors.partition.core.ReplicaEffect.ReportDamage;
import akkord.actors.partition.core.ReplicaEffect.ReportReturn;
import akkord.actors.partition.core.ReplicaEffect.RestartAt;
import akkord.actors.partition.core.ReplicaEffect.StopFollowing;
import akkord.actors.partition.core.ReplicaEffect.TruncateTo;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.replication.LostRecords;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.metadata.PartitionImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs what the core wants done between leader and follower. A failure of the disk takes the replica offline. */
final class ReplicationEffects {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationEffects.class);

    private final Replica replica;

    ReplicationEffects(Replica replica) {
        this.replica = replica;
    }

    void run(ReplicaEffect effect) {
        if (effect instanceof StopFollowing)
            replica.context.replication().fetchers().unfollow(replica.partition);
        else if (effect instanceof Follow follow) follow(follow);
        else if (effect instanceof ProposeIsr propose) propose(propose);
        else if (effect instanceof ReportReturn report) reportReturn(report);
        else if (effect instanceof ReportDamage report) replica.repair.report(report);
        else changeLog(effect);
    }

    private void follow(Follow follow) {
        replica.context
                .replication()
                .fetchers()
                .follow(
                        replica.partition,
                        replica.assignment.topicId(),
                        follow.position(),
                        replica.actor.getSelf().narrow());
    }

    private void changeLog(ReplicaEffect effect) {
        ReplicaLog log = replica.log.get();
        if (log == null) throw new IllegalStateException("a closed log cannot follow: " + effect);
        try {
            if (effect instanceof TruncateTo cut) truncate(cut, log);
            else if (effect instanceof RestartAt restart) restart(restart, log);
            else if (effect instanceof AdvanceLogStart advance)
                replica.step(new ReplicaEvent.LogStartMoved(log.advanceLogStart(advance.offset())));
            else throw new IllegalStateException("nobody runs " + effect);
        } catch (IOException trouble) {
            throw new UncheckedIOException(trouble);
        }
    }

    private void truncate(TruncateTo cut, ReplicaLog log) throws IOException {
        long before = log.logEndOffset();
        long end = log.truncateTo(cut.offset());
        if (end < before) announce(end, before - end, cut.why());
        wasCut(log);
    }

    private void restart(RestartAt restart, ReplicaLog log) throws IOException {
        long gone = log.logEndOffset() - log.logStartOffset();
        log.restartAt(restart.offset());
        announce(restart.offset(), gone, restart.why());
        wasCut(log);
    }

    private void wasCut(ReplicaLog log) {
        replica.readers.logEndsAt(log.logEndOffset());
        replica.step(new ReplicaEvent.LogCut(log.logStartOffset(), log.logEndOffset(), log.lastEpoch()));
    }

    private void announce(long end, long records, String why) {
        replica.announce(
                "replica-truncated",
                replica.partition + " on node " + replica.context.nodeId() + " was cut back to offset " + end + ", "
                        + records + " records: " + why);
    }

    /** Whoever starts this node again must know of the losses, too, whether or not the controller hears of them now. */
    private void reportReturn(ReportReturn report) {
        LostRecords losses = replica.context.lostRecords();
        long loss = report.losses() ? losses.lost(replica.partition) : 0;
        int opening = replica.log.opening();
        ActorRef<Object> self = replica.actor.getSelf();
        ReplicaNews news = report.losses() ? ReplicaNews.REOPENED_WITH_LOSSES : ReplicaNews.REOPENED;
        ReplicaReport told = new ReplicaReport(
                replica.assignment.topicId(), replica.partition.partition(), report.leaderEpoch(), news);
        replica.context.replication().controller().report(told).whenComplete((outcome, failure) -> {
            if (failure != null)
                LOG.atInfo()
                        .addKeyValue("partition", replica.partition)
                        .log("the controller has not heard that the log was opened again: {}", failure.toString());
            PartitionImage image = outcome == null ? null : outcome.image();
            if (report.losses() && image != null) losses.lossIsRecorded(replica.partition, loss);
            self.tell(new OwnMessage.ReturnAnswered(opening, image));
        });
    }

    private void propose(ProposeIsr propose) {
        IsrChange change = new IsrChange(
                replica.assignment.topicId(),
                replica.partition.partition(),
                propose.leaderEpoch(),
                propose.partitionEpoch(),
                propose.inSyncReplicas(),
                propose.minInsyncReplicas());
        ActorRef<Object> self = replica.actor.getSelf();
        replica.context.replication().controller().propose(change).whenComplete((outcome, failure) -> {
            if (failure != null)
                LOG.atInfo()
                        .addKeyValue("partition", replica.partition)
                        .log("the controller did not answer for the in-sync replicas: {}", failure.toString());
            self.tell(new OwnMessage.IsrAnswered(propose.partitionEpoch(), propose.minInsyncReplicas(), outcome));
        });
    }
}
