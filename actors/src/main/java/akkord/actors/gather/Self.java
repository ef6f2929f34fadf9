package akkord.actors.gather;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;

/** An event-sourced actor, as its {@link Decider} sees it. */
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

    /** To be told what it has asked others for, and to be asked. */
    public ActorRef<Object> ref() {
        return actor.getSelf();
    }

    /** {@link Reminder#DEADLINE} comes then, or earlier. */
    public void wakeBy(long atMillis, long nowMillis) {
        alarm.ringBy(atMillis, nowMillis);
    }

    /** It has come, or is not to come. */
    public void awake() {
        alarm.off();
    }

    /** {@link Reminder#IDLE_CHECK} comes then, and at no other time. */
    public void checkIdleIn(Duration next) {
        timers.startSingleTimer(Reminder.IDLE_CHECK, Reminder.IDLE_CHECK, next);
    }

    /** Tells itself {@code command} again and again. */
    public void repeat(Object command, Duration interval) {
        timers.startTimerWithFixedDelay(command, interval);
    }
}
