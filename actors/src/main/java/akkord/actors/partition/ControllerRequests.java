package akkord.actors.partition;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.ReplicaEffect.ProposeIsr;
import akkord.actors.partition.core.ReplicaEffect.ReportDamage;
import akkord.actors.partition.core.ReplicaEffect.ReportReturn;
import akkord.actors.partition.replication.Assignment;
import akkord.actors.partition.replication.LostRecords;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.time.SteadyTime;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica's requests to the controller. Responses come back to the replica's actor as {@link OwnMessage}s. */
final class ControllerRequests {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerRequests.class);

    private final PartitionContext context;
    private final TopicPartition partition;
    private final Assignment assignment;
    private final ActorRef<PartitionMessage> self;

    /** The partition epoch in which a failure was last reported, and when that report may be repeated. */
    private int failureReportedInEpoch = -1;

    private long repeatFailureAtMillis = Long.MIN_VALUE;

    ControllerRequests(
            PartitionContext context,
            TopicPartition partition,
            Assignment assignment,
            ActorRef<PartitionMessage> self) {
        this.context = context;
        this.partition = partition;
        this.assignment = assignment;
        this.self = self;
    }

    void proposeIsr(ProposeIsr propose) {
        IsrChange change = new IsrChange(
                assignment.topicId(),
                partition.partition(),
                propose.leaderEpoch(),
                propose.partitionEpoch(),
                propose.inSyncReplicas(),
                propose.minInsyncReplicas());
        context.replication().controller().propose(change).whenComplete((outcome, failure) -> {
            logIfFailed("the controller did not answer for the in-sync replicas", failure);
            self.tell(new OwnMessage.IsrAnswered(propose.partitionEpoch(), propose.minInsyncReplicas(), outcome));
        });
    }

    /**
     * Reports that the log was opened again. A loss of records is stored first, so that the node's next process reports it if this
     * request fails.
     *
     * @param opening see {@link CurrentLog#opening}
     */
    void reportReturn(ReportReturn report, int opening) {
        LostRecords losses = context.lostRecords();
        long loss = report.losses() ? losses.lost(partition) : 0;
        ReplicaNews news = report.losses() ? ReplicaNews.REOPENED_WITH_LOSSES : ReplicaNews.REOPENED;
        send(news, report.leaderEpoch()).whenComplete((outcome, failure) -> {
            logIfFailed("could not report a reopened log to the controller", failure);
            PartitionImage image = outcome == null ? null : outcome.image();
            if (report.losses() && image != null) losses.lossIsRecorded(partition, loss);
            self.tell(new OwnMessage.ReturnAnswered(opening, image));
        });
    }

    void reportDamage(ReportDamage report) {
        send(ReplicaNews.DAMAGED, report.leaderEpoch()).whenComplete((outcome, failure) -> {
            logIfFailed("could not report a damaged log to the controller", failure);
            self.tell(new OwnMessage.DamageAnswered(outcome == null ? null : outcome.image()));
        });
    }

    /**
     * Reports that the replica is offline or cannot write, so that the controller removes it from the in-sync replicas. Sends at
     * once in each partition epoch, and then at most once in each reopen interval.
     */
    void reportFailure(ReplicaNews news) {
        Assign assigned = assignment.latest();
        long nowMillis = SteadyTime.millis();
        if (assigned == null || !isInSyncAndReplaceable(assigned.image())) return;
        int epoch = assigned.image().partitionEpoch();
        if (epoch == failureReportedInEpoch && nowMillis < repeatFailureAtMillis) return;
        failureReportedInEpoch = epoch;
        repeatFailureAtMillis = nowMillis + context.settings().reopenInterval().toMillis();
        send(news, assigned.image().leaderEpoch())
                .whenComplete((outcome, failure) ->
                        logIfFailed("could not report to the controller that a replica is " + news, failure));
    }

    /** The next failure is reported at once. */
    void failureIsOver() {
        repeatFailureAtMillis = Long.MIN_VALUE;
    }

    private boolean isInSyncAndReplaceable(PartitionImage image) {
        boolean others = image.inSyncReplicas().size() > 1
                || !image.eligibleLeaderReplicas().isEmpty();
        return others && image.inSyncReplicas().contains(context.nodeId());
    }

    private CompletionStage<IsrChanged> send(ReplicaNews news, int leaderEpoch) {
        return context.replication()
                .controller()
                .report(new ReplicaReport(assignment.topicId(), partition.partition(), leaderEpoch, news));
    }

    private void logIfFailed(String what, @Nullable Throwable failure) {
        if (failure != null) LOG.atInfo().addKeyValue("partition", partition).log("{}: {}", what, failure.toString());
    }
}
