package akkord.protocol.net;

import akkord.protocol.security.tls.PlainHttp;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/** Stands before TLS and answers plain HTTP with a hint to https://. For any other first bytes it leaves the pipeline. */
public final class HttpsHint extends ChannelInboundHandlerAdapter {

    private boolean hasAnswered;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!hasAnswered && !isHttp(bytes)) {
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
            return;
        }
        bytes.release();
        if (hasAnswered) return;
        hasAnswered = true;
        context.writeAndFlush(Unpooled.wrappedBuffer(PlainHttp.response()));
        context.executor().schedule(() -> context.close(), PlainHttp.LINGER.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static boolean isHttp(ByteBuf bytes) {
        int at = bytes.readerIndex();
        return bytes.isReadable()
                && PlainHttp.begins(bytes.getByte(at), bytes.isReadable(2) ? bytes.getByte(at + 1) : 0);
    }
}
