package akkord.actors.partition;

import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLog;
import java.time.Duration;

/**
 * What a replica could not write, and whether it would fit by now. Until then the replica must not be in sync: whoever wrote with
 * acks=all would wait for it, and for the next to find out.
 */
final class MissingSpace {

    private final Replica replica;

    /** None are missing: 0. */
    private long bytes;

    MissingSpace(Replica replica) {
        this.replica = replica;
    }

    void missed(long missing) {
        boolean known = bytes > 0;
        bytes = Math.max(bytes, Math.max(1, missing));
        if (known) return;
        replica.step(new ReplicaEvent.SpaceChanged(false));
        lookLater();
    }

    /** Now and then; at the latest whoever writes finds out. */
    void look() {
        if (bytes == 0) return;
        ReplicaLog log = replica.log.get();
        if (log != null && log.hasSpaceFor(bytes)) over();
        else lookLater();
    }

    private void lookLater() {
        Duration pause =
                Duration.ofMillis(replica.context.brokerSettings().now().integer("replica.fetch.backoff.ms"));
        replica.actor.scheduleOnce(pause, replica.actor.getSelf(), OwnMessage.LookForSpace.LOOK_FOR_SPACE);
    }

    /** Something was written, or could be. */
    void over() {
        if (bytes == 0) return;
        bytes = 0;
        replica.step(new ReplicaEvent.SpaceChanged(true));
    }
}
