package akkord.actors.partition;

import akka.actor.typed.javadsl.ActorContext;
import akkord.protocol.partition.PartitionMessage;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;

/** A single timer for the earliest of a replica's deadlines. */
final class WakeTimer {

    private static final long NEVER = Long.MAX_VALUE;

    private final ActorContext<PartitionMessage> actor;
    private long dueAtMillis = NEVER;

    WakeTimer(ActorContext<PartitionMessage> actor) {
        this.actor = actor;
    }

    /** Wakes the replica no later than {@code atMillis}. */
    void wakeAt(long atMillis) {
        if (atMillis >= dueAtMillis) return;
        dueAtMillis = atMillis;
        Duration delay = Duration.ofMillis(Math.max(1, atMillis - SteadyTime.millis()));
        actor.scheduleOnce(delay, actor.getSelf(), OwnMessage.Wake.WAKE);
    }

    /** Call after the timer has fired, or when its message may have been ignored because the log was closed. */
    void reset() {
        dueAtMillis = NEVER;
    }
}
