package akkord.protocol.net;

import akkord.protocol.websocket.LongMessage;
import akkord.protocol.websocket.WebSocketPeer;
import akkord.protocol.websocket.WebSocketSession;
import akkord.protocol.websocket.WebSocketSession.Outgoing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket of the HTTP port as a Netty channel, so that a door has one pipeline for both transports. Back pressure works as with a
 * socket: written buffers stay in the outbound buffer until the HTTP port has taken them, and nothing is received while reading is off.
 */
final class WebSocketChannel extends AbstractChannel {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);
    private static final SocketAddress LOCAL = InetSocketAddress.createUnresolved("websocket", 0);

    /** The HTTP port gets no further message in one batch after this many bytes. */
    private static final int BATCH_BYTES = 16 << 10;

    private final ChannelConfig config = new DefaultChannelConfig(this).setAllocator(HEAP);
    private final WebSocketPeer peer;
    private final EventLoop loop;
    private final Duration closeTimeout;
    private volatile boolean isOpen = true;

    /** Completes when the door reads again. */
    private @Nullable CompletableFuture<Void> receiver;

    /** The HTTP port's pending request for messages. */
    private @Nullable CompletableFuture<Outgoing> sender;

    /** The number of buffers at the head of the outbound buffer that the HTTP port is sending. */
    private int sending;

    /** The rest of the {@link LongMessage} in progress. */
    private int longBytesLeft;

    private boolean hasOutputEnded;

    WebSocketChannel(WebSocketPeer peer, EventLoop loop, Duration closeTimeout) {
        super(null);
        this.peer = peer;
        this.loop = loop;
        this.closeTimeout = closeTimeout;
    }

    WebSocketSession start() {
        loop.register(this);
        return new Session();
    }

    private final class Session implements WebSocketSession {

        @Override
        public CompletionStage<?> receive(byte[] bytes) {
            CompletableFuture<Void> wanted = new CompletableFuture<>();
            if (!execute(() -> read(bytes, wanted))) wanted.complete(null);
            return wanted;
        }

        @Override
        public CompletionStage<Outgoing> nextMessages() {
            CompletableFuture<Outgoing> messages = new CompletableFuture<>();
            if (!execute(() -> request(messages))) messages.complete(Outgoing.CLOSED);
            return messages;
        }

        @Override
        public void endOutput() {
            execute(() -> {
                hasOutputEnded = true;
                if (!isWritable()) WebSocketChannel.this.close();
            });
        }

        @Override
        public void close() {
            execute(WebSocketChannel.this::close);
        }

        /** False if the node has stopped the event loop. */
        private boolean execute(Runnable task) {
            try {
                loop.execute(task);
                return true;
            } catch (RejectedExecutionException stopped) {
                return false;
            }
        }
    }

    private void read(byte[] bytes, CompletableFuture<Void> wanted) {
        if (isOpen) pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes)).fireChannelReadComplete();
        if (!isOpen || config.isAutoRead()) wanted.complete(null);
        else receiver = wanted;
    }

    @Override
    protected void doBeginRead() {
        if (receiver != null) receiver.complete(null);
        receiver = null;
    }

    private void request(CompletableFuture<Outgoing> messages) {
        ChannelOutboundBuffer buffer = unsafe().outboundBuffer();
        // A listener of a write may write, flush or close.
        for (; sending > 0 && isOpen; sending--) buffer.remove();
        if (!isOpen) {
            messages.complete(Outgoing.CLOSED);
            return;
        }
        sender = messages;
        ((Transfer) unsafe()).sendFlushed();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) throws Exception {
        // The door may stop reading until the channel is writable, which it will never be again.
        if (hasOutputEnded && !isWritable()) throw new ClosedChannelException();
        while (sending == 0 && buffer.current() instanceof ByteBuf first && !first.isReadable()) buffer.remove();
        CompletableFuture<Outgoing> waiting = sender;
        if (waiting == null || buffer.isEmpty()) return;
        LongMessage begins = buffer.current() instanceof LongMessage announced ? announced : null;
        if (begins != null) longBytesLeft = begins.bytes();
        List<byte[]> parts = new ArrayList<>();
        int[] batchBytes = {0};
        int bytesMax = longBytesLeft > 0 ? Math.min(longBytesLeft, BATCH_BYTES) : BATCH_BYTES;
        buffer.forEachFlushedMessage(message -> {
            if (message instanceof LongMessage && sending > 0) return false;
            sending++;
            if (message instanceof ByteBuf bytes && bytes.isReadable()) {
                parts.add(array(bytes));
                batchBytes[0] += bytes.readableBytes();
            }
            return batchBytes[0] < bytesMax;
        });
        if (longBytesLeft > 0) longBytesLeft -= batchBytes[0];
        sender = null;
        waiting.complete(new Outgoing(parts, begins));
    }

    /** The array of a pooled buffer is reused after the write, so only that of this channel's allocator is shared. */
    private static byte[] array(ByteBuf bytes) {
        return ByteBufUtil.getBytes(bytes, bytes.readerIndex(), bytes.readableBytes(), !HEAP.equals(bytes.alloc()));
    }

    @Override
    protected void doClose() {
        isOpen = false;
        doBeginRead();
        if (sender != null) sender.complete(Outgoing.CLOSED);
        sender = null;
        WebSocketPeer socket = peer;
        loop.schedule(
                () -> socket.abort().accept("it has not closed its WebSocket in time"),
                closeTimeout.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private final class Transfer extends AbstractUnsafe {

        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            promise.setFailure(new UnsupportedOperationException("a WebSocket is connected already"));
        }

        void sendFlushed() {
            flush0();
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new Transfer();
    }

    @Override
    protected boolean isCompatible(EventLoop any) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return LOCAL;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return peer.address();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("a WebSocket is connected already");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
