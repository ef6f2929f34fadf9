package akkord.protocol.door.kafka.peer;

import akkord.protocol.door.kafka.connection.CallFrames;
import akkord.protocol.door.kafka.connection.ForeignProtocol;
import akkord.protocol.door.kafka.connection.FrameAllocator;
import akkord.protocol.door.kafka.connection.FrameReader;
import akkord.protocol.net.ChannelTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/** One connection to another node's Kafka port: requests go out, answers come in, in their order. Event loop only. */
public final class PeerChannel extends ChannelInboundHandlerAdapter implements FrameReader.Frames {

    private static final int LENGTH_BYTES = 4;
    private static final WriteBufferWaterMark UNSENT_CALLS = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final Channel channel;
    private final FrameReader frames;
    private PeerRequests requests;
    private Listener listener;
    private @Nullable Consumer<CallFrames.Frame> calls;
    private int sentCount;
    private int answeredCount;
    private String closedBecause = "the connection was closed";

    /** Receives the responses and the close of the connection. */
    public interface Listener {

        /**
         * @param body the response after its header. Records read from it are slices of {@code frame}; retain that for
         *     each one kept.
         */
        void answered(Readable body, ByteBuf frame);

        /** Called once, as the last callback. */
        void closed(PeerChannel channel, String why);
    }

    PeerChannel(Channel channel, PeerRequests requests, Listener listener, boolean isEncrypted) {
        FrameAllocator allocator = new FrameAllocator();
        if (!isEncrypted) channel.config().setRecvByteBufAllocator(allocator);
        this.channel = channel;
        this.frames = new FrameReader(allocator, channel.alloc(), requests.frameBytesMax(), this);
        this.requests = requests;
        this.listener = listener;
    }

    /** Switches the request kind and the listener. No request may be in flight. */
    void use(PeerRequests next, Listener told) {
        requests = next;
        listener = told;
    }

    /** Passes all further frames to {@code receiver} as those of short calls, and returns their writer. */
    CallFrames switchToCalls(Consumer<CallFrames.Frame> receiver) {
        calls = receiver;
        channel.config().setWriteBufferWaterMark(UNSENT_CALLS);
        return new CallFrames(channel, () -> {});
    }

    @Override
    public int frameBytesMax() {
        return requests.frameBytesMax();
    }

    public void send(ApiMessage request) {
        short version = requests.version();
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(requests.key().id)
                .setRequestApiVersion(version)
                .setCorrelationId(sentCount++)
                .setClientId(requests.clientId());
        short headerVersion = requests.key().requestHeaderVersion(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        request.addSize(size, cache, version);
        int length = size.totalSize();
        ByteBuf bytes = channel.alloc().directBuffer(LENGTH_BYTES + length);
        bytes.writeInt(length);
        ByteBufferAccessor out = new ByteBufferAccessor(bytes.nioBuffer(LENGTH_BYTES, length));
        header.write(out, cache, headerVersion);
        request.write(out, cache, version);
        bytes.writerIndex(LENGTH_BYTES + length);
        channel.writeAndFlush(bytes);
    }

    public void close(String why) {
        closedBecause = why;
        channel.close();
    }

    /** Resets the connection. An orderly close would retransmit unsent data for minutes. */
    void abort(String why) {
        if (channel.isOpen()) channel.config().setOption(ChannelOption.SO_LINGER, 0);
        close(why);
    }

    /** Resets the connection if it goes to that address. */
    public void abortIfTo(InetAddress abandoned) {
        if (channel.remoteAddress() instanceof InetSocketAddress remote && abandoned.equals(remote.getAddress()))
            abort("it has left the address " + abandoned.getHostAddress());
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        frames.read((ByteBuf) message);
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void frame(ByteBuf frame) {
        try {
            if (calls != null) {
                calls.accept(CallFrames.parse(frame));
                return;
            }
            ByteBuffer bytes = frame.nioBuffer();
            ByteBufferAccessor in = new ByteBufferAccessor(bytes);
            short headerVersion = requests.key().responseHeaderVersion(requests.version());
            ResponseHeaderData header = new ResponseHeaderData(in, headerVersion);
            if (answeredCount == sentCount || header.correlationId() != answeredCount) {
                close("it answered request " + header.correlationId() + " where " + answeredCount + " was next");
                return;
            }
            answeredCount++;
            listener.answered(in, frame);
        } catch (RuntimeException malformed) {
            close("an answer could not be understood: " + malformed);
        } finally {
            frame.release();
        }
    }

    @Override
    public void foreign(ForeignProtocol protocol) {
        close("it speaks " + protocol);
    }

    @Override
    public void hangUp(String why) {
        close(why);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        close(
                cause.getCause() instanceof SSLException tls
                        ? "TLS has failed: " + ChannelTls.reason(tls)
                        : cause.toString());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ignored) {
        frames.close();
        listener.closed(this, closedBecause);
    }
}
