package akkord.protocol.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends heartbeats on an idle connection, and notices a silent client. It counts timer ticks instead of time, so a pause of the node
 * does not make all its clients look silent. Event loop only.
 */
public final class KeepAlive extends ChannelDuplexHandler {

    private static final int SILENT_TICKS_MAX = 4;

    private final Channel channel;
    private final BooleanSupplier isClosing;
    private boolean hasWritten;
    private int silentTicks;

    KeepAlive(Channel channel, BooleanSupplier isClosing) {
        this.channel = channel;
        this.isClosing = isClosing;
    }

    /** Watches the bytes that the door's handler reads and writes. */
    public static KeepAlive before(ChannelHandler door, DoorConnection connection) {
        KeepAlive added = new KeepAlive(connection.channel(), connection::isClosing);
        ChannelHandlerContext own = connection.channel().pipeline().context(door);
        if (own != null) own.pipeline().addBefore(own.name(), null, added);
        return added;
    }

    /** Runs {@code beat}, which writes and flushes, so that the client waits at most {@code gapMillis} for bytes; 0 for never. */
    public KeepAlive send(long gapMillis, Runnable beat) {
        return every(gapMillis, 2, () -> {
            if (!hasWritten && channel.isWritable()) beat.run();
            hasWritten = false;
        });
    }

    /** Runs {@code onSilent} when the client has sent nothing for {@code silenceMillis}, or a quarter more; 0 for never. */
    public KeepAlive expect(long silenceMillis, BooleanSupplier isExcused, Runnable onSilent) {
        return every(silenceMillis, SILENT_TICKS_MAX, () -> {
            if (isExcused.getAsBoolean()) silentTicks = 0;
            else if (silentTicks++ == SILENT_TICKS_MAX) onSilent.run();
        });
    }

    private KeepAlive every(long millis, int ticks, Runnable tick) {
        if (millis == 0) return this;
        long delay = Math.max(1, millis / ticks);
        Runnable whileOpen = () -> {
            if (!isClosing.getAsBoolean()) tick.run();
        };
        Future<?> timer = channel.eventLoop().scheduleWithFixedDelay(whileOpen, delay, delay, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
        return this;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        silentTicks = 0;
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        hasWritten = true;
        context.write(message, promise);
    }
}
