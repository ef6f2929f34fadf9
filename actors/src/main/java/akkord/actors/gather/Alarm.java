package akkord.actors.gather;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Wakes an actor at a deadline, to the millisecond. Akka's timers count in ticks, which are configured long so that an
 * idle node wakes rarely, and fire up to three ticks late. Not thread-safe: only the actor uses it.
 */
public final class Alarm {

    private static final long NEVER = Long.MAX_VALUE;

    private final Runnable ring;
    private long atMillis = NEVER;
    private @Nullable CompletableFuture<Boolean> set;

    /** @param ring runs on a shared timer thread, so it must not block */
    public Alarm(Runnable ring) {
        this.ring = ring;
    }

    /**
     * Rings at {@code whenMillis} or earlier. An earlier alarm is kept, because an early wake-up is cheaper than a
     * reset on every call.
     */
    public void ringBy(long whenMillis, long nowMillis) {
        if (whenMillis >= atMillis) return;
        off();
        atMillis = whenMillis;
        CompletableFuture<Boolean> next = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, Math.max(1, whenMillis - nowMillis), TimeUnit.MILLISECONDS);
        next.thenAccept(isDue -> {
            if (isDue) ring.run();
        });
        set = next;
    }

    /** Cancels the alarm. Must also be called after it has rung. */
    public void off() {
        // Cancelling the future would build two stack traces.
        if (set != null) set.complete(false);
        set = null;
        atMillis = NEVER;
    }
}
