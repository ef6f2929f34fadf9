package akkord.protocol.door.kafka.connection;

import akkord.protocol.door.kafka.login.Login;
import akkord.protocol.net.ChannelTls;
import akkord.protocol.net.HttpsHint;
import akkord.protocol.security.authentication.AuthenticationException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sits between TLS and the {@link Connection}. TLS rules out sendfile, so this reads file regions piece by piece, only
 * as fast as the client receives them. A piece is encrypted while it is still in the CPU cache. A client that does not
 * read holds one piece, a small one when the door's memory for unsent responses is full. Event loop only.
 */
final class EncryptedTransfer extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(EncryptedTransfer.class);

    private static final int TLS_RECORD_BYTES = 16 * 1024;
    private static final int PIECE_BYTES = 8 * TLS_RECORD_BYTES;

    private final SslHandler tls;

    /** Its buffers count as the channel's unsent bytes. */
    private final PendingWriteQueue waiting;

    private final UnsentAnswers unsentOfAll;
    private final UnsentAnswers.Share unsent;

    private int readOfRegion;
    private int bytesUnderWay;
    private boolean sending;

    private EncryptedTransfer(Channel channel, SslHandler tls, UnsentAnswers unsentOfAll) {
        this.tls = tls;
        this.unsentOfAll = unsentOfAll;
        this.unsent = unsentOfAll.share();
        this.waiting = new PendingWriteQueue(channel);
    }

    /**
     * Adds TLS and this handler to the pipeline. {@code login} is notified of the handshake before any request is read.
     */
    static void addTo(Channel channel, ChannelTls keys, Login login, UnsentAnswers unsentOfAll) {
        SslHandler tls = keys.server(channel.alloc());
        channel.pipeline().addLast(new HttpsHint(), tls, new EncryptedTransfer(channel, tls, unsentOfAll));
        tls.handshakeFuture().addListener(done -> {
            try {
                if (done.isSuccess()) login.tlsEstablished(tls.engine().getSession());
                // Log only TLS errors, not port checks that just connect and close.
                else if (done.cause() instanceof SSLException)
                    refuse(channel, "the TLS handshake has failed: " + ChannelTls.reason(done.cause()));
            } catch (AuthenticationException nameless) {
                refuse(channel, nameless.reason());
            }
        });
    }

    private static void refuse(Channel channel, String why) {
        LOG.info("closing the Kafka connection of {}: {}", channel.remoteAddress(), why);
        // Later, so that the alert leaves first.
        channel.eventLoop().execute(channel::close);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        waiting.add(message, promise);
        if (!context.channel().isActive() || !tls.handshakeFuture().isSuccess())
            waiting.removeAndFailAll(new ClosedChannelException());
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (sending) return;
        sending = true;
        try {
            while (bytesUnderWay < pieceBytes() && !waiting.isEmpty()) {
                if (waiting.current() instanceof SliceRegion region) writePiece(context, region);
                else context.write(ReferenceCountUtil.retain(waiting.current()), waiting.remove());
            }
        } catch (IOException | RuntimeException | OutOfMemoryError fault) {
            LOG.error(
                    "closing the Kafka connection of {}: records could not be read",
                    context.channel().remoteAddress(),
                    fault);
            context.close();
            waiting.removeAndFailAll(fault);
        } finally {
            sending = false;
        }
        context.flush();
    }

    private int pieceBytes() {
        return unsentOfAll.isFull() ? TLS_RECORD_BYTES : PIECE_BYTES;
    }

    private void writePiece(ChannelHandlerContext context, SliceRegion region) throws IOException {
        int bytes = (int) Math.min(pieceBytes(), region.count() - readOfRegion);
        ByteBuf piece = region.read(context.alloc(), readOfRegion, bytes);
        readOfRegion += bytes;
        bytesUnderWay += bytes;
        unsent.count(bytesUnderWay);
        boolean isLast = readOfRegion == region.count();
        if (isLast) readOfRegion = 0;
        // The connection treats a region's release as the sign that it was sent.
        region.retain();
        context.write(piece, isLast ? waiting.remove() : context.newPromise()).addListener(sent -> {
            region.release();
            bytesUnderWay -= bytes;
            unsent.count(bytesUnderWay);
            if (!sent.isSuccess()) context.close();
            // In a separate task, so that other connections get a turn between pieces.
            else if (bytesUnderWay == 0 && !waiting.isEmpty())
                context.executor().execute(() -> flush(context));
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        waiting.removeAndFailAll(new ClosedChannelException());
        context.fireChannelInactive();
    }

    /** Invalid TLS input is the client's fault, and is not logged as an error. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException broken) {
            if (tls.handshakeFuture().isSuccess()) refuse(context.channel(), ChannelTls.reason(broken));
            else context.close();
        } else {
            context.fireExceptionCaught(cause);
        }
    }
}
