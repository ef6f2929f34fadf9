package akkord.protocol.door.kafka.connection;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The time for which one connection is not read, because of a quota. Event loop only. */
final class Mute {
    private final Channel channel;
    private final Runnable onEnd;
    private @Nullable ScheduledFuture<?> end;

    Mute(Channel channel, Runnable onEnd) {
        this.channel = channel;
        this.onEnd = onEnd;
    }

    boolean isOn() {
        return end != null;
    }

    void atLeastFor(long nanos) {
        if (nanos <= 0 || !channel.isOpen() || (end != null && end.getDelay(TimeUnit.NANOSECONDS) >= nanos)) return;
        lift();
        end = channel.eventLoop()
                .schedule(
                        () -> {
                            end = null;
                            onEnd.run();
                        },
                        nanos,
                        TimeUnit.NANOSECONDS);
    }

    /** A pause may be days long, and its timer would keep a closed connection in memory. */
    void lift() {
        if (end != null) end.cancel(false);
        end = null;
    }
}
