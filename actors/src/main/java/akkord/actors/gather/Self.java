package akkord.actors.gather;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;

/** Gives a {@link Decider} access to its actor's context and timers. */
public final class Self {

    private final ActorContext<Object> actor;
    private final TimerScheduler<Object> timers;
    private final Alarm alarm;

    Self(ActorContext<Object> actor, TimerScheduler<Object> timers) {
        this.actor = actor;
        this.timers = timers;
        ActorRef<Object> self = actor.getSelf();
        this.alarm = new Alarm(() -> self.tell(Reminder.DEADLINE));
    }

    public ActorContext<Object> actor() {
        return actor;
    }

    /** The actor's reference, for commands and for replies to its own requests. */
    public ActorRef<Object> ref() {
        return actor.getSelf();
    }

    /** Schedules {@link Reminder#DEADLINE} for {@code atMillis} or earlier. */
    public void wakeBy(long atMillis, long nowMillis) {
        alarm.ringBy(atMillis, nowMillis);
    }

    /** Cancels the deadline timer. Must also be called after it has fired. */
    public void awake() {
        alarm.off();
    }

    /** Schedules {@link Reminder#IDLE_CHECK}, replacing any earlier schedule. */
    public void checkIdleIn(Duration next) {
        timers.startSingleTimer(Reminder.IDLE_CHECK, Reminder.IDLE_CHECK, next);
    }

    /** Sends {@code command} to the actor periodically. */
    public void repeat(Object command, Duration interval) {
        timers.startTimerWithFixedDelay(command, interval);
    }
}
