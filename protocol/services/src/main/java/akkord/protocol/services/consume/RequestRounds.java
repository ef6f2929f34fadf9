package akkord.protocol.services.consume;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akkord.protocol.services.consume.MemberMessage.Continuation;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Groups a member's requests and timers into rounds, and ignores the results of earlier rounds. Changed by its actor
 * only.
 */
final class RequestRounds {

    private static final String AGAIN = "again";

    private final ActorContext<MemberMessage> actor;
    private final TimerScheduler<MemberMessage> timers;
    private int round;

    RequestRounds(ActorContext<MemberMessage> actor, TimerScheduler<MemberMessage> timers) {
        this.actor = actor;
        this.timers = timers;
    }

    void next() {
        round++;
        timers.cancel(AGAIN);
    }

    /** Schedules {@code what}, replacing any pending task. */
    void after(Duration delay, Runnable what) {
        timers.startSingleTimer(AGAIN, inThisRound(what), delay);
    }

    <R> void whenAnswered(CompletionStage<R> answer, BiConsumer<@Nullable R, @Nullable Throwable> what) {
        int now = round;
        actor.pipeToSelf(
                answer,
                (reply, why) -> new Continuation(() -> {
                    if (now == round) what.accept(reply, why);
                }));
    }

    private Continuation inThisRound(Runnable what) {
        int now = round;
        return new Continuation(() -> {
            if (now == round) what.run();
        });
    }
}
