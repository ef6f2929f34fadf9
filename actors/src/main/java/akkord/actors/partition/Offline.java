package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionMessage;
import java.io.IOException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log cannot be used: every request is refused with the reason, which the view shows too. A damaged log stays
 * offline until it can be copied from the leader or an operator acts. Other failures, except a failed flush, are
 * retried at each sweep. Next: {@link Serving} or {@link Closing}.
 */
final class Offline extends Phase {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final boolean retry;

    private Offline(ReplicaLifecycle lifecycle, boolean retry) {
        super(lifecycle);
        this.retry = retry;
        replica.controller.reportFailure(ReplicaNews.OFFLINE);
    }

    /**
     * Refuses all waiting requests with {@code why} and closes the log.
     *
     * @param retry whether to try reopening the log periodically
     */
    static Behavior<PartitionMessage> enter(ReplicaLifecycle lifecycle, Refusal why, boolean retry) {
        Replica replica = lifecycle.replica;
        boolean news = !lifecycle.isOffline();
        replica.stopServing(why);
        replica.log.abandon();
        replica.publish();
        replica.view.register();
        if (news) replica.announce("partition-offline", why.message());
        return lifecycle.become(PartitionPhase.OFFLINE, why.message(), new Offline(lifecycle, retry));
    }

    static Behavior<PartitionMessage> damaged(ReplicaLifecycle lifecycle, DamagedLogException damaged) {
        return damaged(lifecycle, String.valueOf(damaged.getMessage()));
    }

    /** @param what describes the damage and its location */
    static Behavior<PartitionMessage> damaged(ReplicaLifecycle lifecycle, String what) {
        Behavior<PartitionMessage> offline =
                enter(lifecycle, StorageRefusals.damaged(lifecycle.replica.partition, what), false);
        lifecycle.repair.found(what);
        return offline;
    }

    /** A file operation has failed. */
    static Behavior<PartitionMessage> unusable(ReplicaLifecycle lifecycle, IOException trouble) {
        Replica replica = lifecycle.replica;
        return trouble instanceof DamagedLogException damaged
                ? damaged(lifecycle, damaged)
                : enter(lifecycle, StorageRefusals.cannotOpen(replica.partition, trouble), true);
    }

    static Behavior<PartitionMessage> failed(ReplicaLifecycle lifecycle, RuntimeException unexpected) {
        Replica replica = lifecycle.replica;
        LOG.atError()
                .addKeyValue("partition", replica.partition)
                .setCause(unexpected)
                .log("unexpected failure of a partition");
        return enter(lifecycle, StorageRefusals.failed(replica.partition, unexpected), true);
    }

    /** Stores the assignment until the log can be opened. */
    @Override
    Behavior<PartitionMessage> onAssign(Assign assign) {
        boolean caughtUp = replica.assignment.isCaughtUpBy(assign);
        if (caughtUp || replica.assignment.isNews(assign)) replica.assignment.take(assign);
        replica.controller.reportFailure(ReplicaNews.OFFLINE);
        lifecycle.repair.advance();
        return this;
    }

    @Override
    Behavior<PartitionMessage> onSweep(OwnMessage.Sweep due) {
        Assign assigned = replica.assignment.latest();
        replica.controller.reportFailure(ReplicaNews.OFFLINE);
        lifecycle.repair.advance();
        boolean again = retry && due == OwnMessage.Sweep.SEGMENTS;
        return again && assigned != null ? Opening.open(lifecycle, assigned) : this;
    }

    @Override
    Behavior<PartitionMessage> onDamageAnswered(OwnMessage.DamageAnswered answered) {
        Assign decided = lifecycle.repair.answered(answered.decided());
        return decided == null ? this : Opening.copyAnew(lifecycle, decided);
    }

    @Override
    Behavior<PartitionMessage> onClose(Close close) {
        return Closing.begin(lifecycle, close);
    }

    @Override
    Refusal refusal() {
        return Objects.requireNonNull(replica.state().offlineReason());
    }
}
