package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionCommand.Closed;
import akkord.protocol.partition.PartitionMessage;

/**
 * Last phase: the log is closed and the replica has left the registry. Callers may still hold a reference, so it
 * refuses their requests for a short time and then stops. A new assignment in that time reopens it. Previous: any.
 * Next: stopped, {@link Serving}.
 */
final class Closing extends Phase {

    private boolean filesAreGone;

    private Closing(ReplicaLifecycle lifecycle) {
        super(lifecycle);
    }

    /** Closes or deletes at once, answers, and lingers. */
    static Behavior<PartitionMessage> begin(ReplicaLifecycle lifecycle, Close close) {
        Replica replica = lifecycle.replica;
        Closing closing = new Closing(lifecycle);
        if (!close.deleteFiles()) closeLog(replica);
        leave(replica);
        if (close.deleteFiles()) closing.dismiss();
        Replies.send(close.replyTo(), Closed.CLOSED);
        replica.actor.scheduleOnce(
                replica.context.settings().closingLinger(), replica.actor.getSelf(), OwnMessage.LingerOver.LINGER_OVER);
        return lifecycle.become(PartitionPhase.CLOSING, close.deleteFiles() ? "deleted" : "closed", closing);
    }

    /** The actor ends, in whatever phase. */
    static void stopped(ReplicaLifecycle lifecycle) {
        Replica replica = lifecycle.replica;
        closeLog(replica);
        leave(replica);
        lifecycle.ended();
    }

    /** Closing flushes the log, which acknowledges the appends that waited only for the disk. */
    private static void closeLog(Replica replica) {
        replica.view.deregister();
        ReplicaLog log = replica.log.get();
        if (log == null) return;
        long end = log.logEndOffset();
        if (replica.log.close()) replica.step(new ReplicaEvent.Flushed(end));
        replica.context
                .logs()
                .noteHighWatermark(replica.partition, replica.state().highWatermarkToKeep());
    }

    /** Removes the replica from the registry and refuses all waiting requests. */
    private static void leave(Replica replica) {
        replica.view.deregister();
        replica.stopServing(StorageRefusals.closed(replica.partition));
    }

    /** Deletes the files only once: after the response, a new replica may use a folder of the same name. */
    private void dismiss() {
        if (filesAreGone) return;
        filesAreGone = true;
        replica.log.delete(replica.assignment.latest() != null);
        replica.context.lostRecords().countsNoMore(replica.partition);
        lifecycle.forgetState();
    }

    @Override
    Behavior<PartitionMessage> onAssign(Assign assign) {
        return Opening.open(lifecycle, assign);
    }

    @Override
    Behavior<PartitionMessage> onClose(Close close) {
        if (close.deleteFiles()) dismiss();
        Replies.send(close.replyTo(), Closed.CLOSED);
        return this;
    }

    @Override
    Behavior<PartitionMessage> onLingerOver() {
        return Behaviors.stopped();
    }

    @Override
    Behavior<PartitionMessage> onStopWithShard() {
        return Behaviors.stopped();
    }

    @Override
    Refusal refusal() {
        return StorageRefusals.closed(replica.partition);
    }
}
