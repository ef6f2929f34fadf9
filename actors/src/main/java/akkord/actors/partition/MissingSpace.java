package akkord.actors.partition;

import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLog;
import java.time.Duration;

/**
 * Tracks how many bytes a replica failed to write, and checks whether they would fit now. Until they do, the replica
 * must stay out of the in-sync replicas, or producers with acks=all would wait for it.
 */
final class MissingSpace {

    private final Replica replica;

    /** 0 if no space is missing. */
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

    /** Checks for free space, and schedules the next check if there is still too little. */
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

    /** A write has succeeded, or there is space for one. */
    void over() {
        if (bytes == 0) return;
        bytes = 0;
        replica.step(new ReplicaEvent.SpaceChanged(true));
    }
}
