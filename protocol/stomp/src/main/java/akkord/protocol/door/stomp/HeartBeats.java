package akkord.protocol.door.stomp;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.net.DoorConnection;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.Future;

/**
 * Sends heart-beats on an idle connection, and notices a silent client. It counts timer ticks instead of time, so a pause of the node
 * does not make all its clients look silent. Event loop only.
 */
final class HeartBeats extends ChannelDuplexHandler {

    /** A tick is half an interval. */
    private static final int SILENT_TICKS_MAX = 4;

    private final DoorConnection connection;
    private final long sendMillis;
    private final long receiveMillis;
    private final Runnable onSilent;
    private boolean hasWritten;
    private int silentTicks;

    HeartBeats(DoorConnection connection, Connect terms, Runnable onSilent) {
        this.connection = connection;
        this.sendMillis = terms.sendMillis();
        this.receiveMillis = terms.receiveMillis();
        this.onSilent = onSilent;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (sendMillis > 0) every(sendMillis / 2, () -> beat(context));
        if (receiveMillis > 0) every(receiveMillis / 2, this::listen);
    }

    private void every(long millis, Runnable task) {
        Channel channel = connection.channel();
        Future<?> timer = channel.eventLoop().scheduleWithFixedDelay(task, millis, Math.max(1, millis), MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    private void beat(ChannelHandlerContext context) {
        if (!hasWritten && context.channel().isWritable() && !connection.isClosing())
            context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {'\n'}));
        hasWritten = false;
    }

    /** A client that reads is not blamed while the node does not read. One that does not read may be the reason for the pause. */
    private void listen() {
        if (connection.isPaused() && connection.channel().isWritable()) silentTicks = 0;
        else if (silentTicks++ == SILENT_TICKS_MAX) onSilent.run();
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
