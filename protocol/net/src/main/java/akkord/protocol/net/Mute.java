package akkord.protocol.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The time for which one connection is not read, because of a quota. Event loop only. */
public final class Mute {
    private final Channel channel;
    private final Runnable onEnd;
    private @Nullable ScheduledFuture<?> end;
    private @Nullable Runnable held;

    public Mute(Channel channel, Runnable onEnd) {
        this.channel = channel;
        this.onEnd = onEnd;
    }

    public boolean isOn() {
        return end != null;
    }

    public void atLeastFor(long nanos) {
        if (nanos <= 0 || !channel.isOpen() || (end != null && end.getDelay(TimeUnit.NANOSECONDS) >= nanos)) return;
        if (end != null) end.cancel(false);
        end = channel.eventLoop()
                .schedule(
                        () -> {
                            lift();
                            onEnd.run();
                        },
                        nanos,
                        TimeUnit.NANOSECONDS);
    }

    /** Runs {@code request} when the pause ends or is lifted, and in any case before the next request is read. */
    public void hold(long nanos, Runnable request) {
        atLeastFor(nanos);
        if (isOn()) held = request;
        else request.run();
    }

    /**
     * Ends the pause. Call it on close too: a pause may last days, and its timer would keep the connection in memory.
     */
    public void lift() {
        if (end != null) end.cancel(false);
        end = null;
        Runnable request = held;
        held = null;
        if (request != null) request.run();
    }
}
