package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.Close;
import java.io.IOException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log cannot be used: everything is refused with the reason, which also stands in the view. A damaged log
 * stays here until it can be copied anew, or a person has acted; any other trouble is tried again at each sweep. Next:
 * {@link Serving} or {@link Closing}.
 */
final class Offline extends Phase {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final boolean retry;

    private Offline(Replica replica, boolean retry) {
        super(replica);
        this.retry = retry;
        replica.troubles.report(ReplicaNews.OFFLINE);
    }

    /** Everyone who waits is told {@code why}; the log is closed. @param retry open it again by and by */
    static Behavior<Object> enter(Replica replica, Refusal why, boolean retry) {
        boolean news = !replica.isOffline();
        replica.stopServing(why);
        replica.log.abandon();
        replica.publish();
        replica.view.register();
        if (news) replica.announce("partition-offline", why.message());
        return replica.become(PartitionPhase.OFFLINE, why.message(), new Offline(replica, retry));
    }

    static Behavior<Object> damaged(Replica replica, DamagedLogException damaged) {
        return damaged(replica, String.valueOf(damaged.getMessage()));
    }

    /** @param what is wrong, and where */
    static Behavior<Object> damaged(Replica replica, String what) {
        Behavior<Object> offline = enter(replica, StorageRefusals.damaged(replica.partition, what), false);
        replica.repair.found(what);
        return offline;
    }

    /** The files would not do what was to be done with them. */
    static Behavior<Object> unusable(Replica replica, IOException trouble) {
        return trouble instanceof DamagedLogException damaged
                ? damaged(replica, damaged)
                : enter(replica, StorageRefusals.cannotOpen(replica.partition, trouble), true);
    }

    static Behavior<Object> failed(Replica replica, RuntimeException unexpected) {
        LOG.atError()
                .addKeyValue("partition", replica.partition)
                .setCause(unexpected)
                .log("unexpected failure of a partition");
        return enter(replica, StorageRefusals.failed(replica.partition, unexpected), true);
    }

    /** Remembered for when the log can be opened; a role is of no use without it. */
    @Override
    Behavior<Object> onAssign(Assign assign) {
        boolean caughtUp = replica.assignment.isCaughtUpBy(assign);
        if (caughtUp || replica.assignment.isNews(assign)) replica.assignment.take(assign);
        replica.troubles.report(ReplicaNews.OFFLINE);
        replica.repair.goOn();
        return this;
    }

    @Override
    Behavior<Object> onSweep(OwnMessage.Sweep due) {
        Assign assigned = replica.assignment.latest();
        replica.troubles.report(ReplicaNews.OFFLINE);
        replica.repair.goOn();
        boolean again = retry && due == OwnMessage.Sweep.SEGMENTS;
        return again && assigned != null ? Opening.open(replica, assigned) : this;
    }

    @Override
    Behavior<Object> onDamageAnswered(OwnMessage.DamageAnswered answered) {
        return replica.repair.answered(answered.decided(), this);
    }

    @Override
    Behavior<Object> onClose(Close close) {
        return Closing.begin(replica, close);
    }

    @Override
    Refusal refusal() {
        return Objects.requireNonNull(replica.state().offlineReason());
    }
}
