package akkord.protocol.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.roster.ClientControl;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.roster.RecentReads;
import akkord.protocol.roster.RosterEntry;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.websocket.WebSocketPeer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a {@link DoorListener}: a socket or a WebSocket. The door reads and writes plain bytes on its channel, and
 * delivers only while the channel is writable. Event loop only, except for {@link #executor} and {@link #abort}.
 */
public final class DoorConnection {

    private static final Logger LOG = LoggerFactory.getLogger(DoorConnection.class);
    static final String STALLED = "it has stalled while other clients wait for memory (akkord.memory.stalled-after)";

    /** Reserved for a delivery of unknown size while the budget is short. */
    private static final long TURN_BYTES = 1 << 20;

    /** A door and the queues hold a message three times, and a publish leaves half of the room to others. */
    private static final long PUBLISH_ROOM_FACTOR = 6;

    private static final long PUBLISH_RETRY_MILLIS = 20;
    private static final long DISCONNECT_MILLIS_MAX = 3000;

    private static final String UNSENT = "unsent";

    private final Channel channel;
    private final DoorPort port;
    private final Duration closeTimeout;
    private final ListeningPort listening;
    private final @Nullable WebSocketPeer webSocket;
    private final InetSocketAddress remote;

    private final RosterEntry entry;
    private Set<Object> pauses = Set.of();
    private @Nullable Mute mute;

    /** Null until the first large frame. */
    private @Nullable IncomingFrame incoming;

    private @Nullable SslHandler encryption;
    private Runnable onLoggedIn = () -> {};
    private Runnable onStop = this::close;
    private @Nullable PacedWrites paced;
    private boolean isPublishRetryDue;
    private boolean isClosing;

    DoorConnection(
            Channel channel,
            InetSocketAddress remote,
            DoorPort port,
            Duration closeTimeout,
            ListeningPort listening,
            @Nullable WebSocketPeer webSocket) {
        this.channel = channel;
        this.port = port;
        this.closeTimeout = closeTimeout;
        this.listening = listening;
        this.webSocket = webSocket;
        this.remote = remote;
        entry = CountedBytes.entryOf(port.roster(), channel, remote, listening.tls() != null);
    }

    /** Releases the connection's resources after its channel has closed. */
    void closed() {
        onLoggedIn.run();
        entry.end();
        if (mute != null) mute.lift();
        if (incoming != null) incoming.close();
    }

    /** @param framing stands between TLS and the door; null if there is none */
    void start(@Nullable ChannelHandler framing) {
        onLoggedIn = listening.pendingLogins().enterUnwatched(channel, address(), listening.loginBounds());
        channel.pipeline().addLast(UNSENT, new UnsentBytes(port.memory(), unsentPool(), this, entry));
        if (framing != null) channel.pipeline().addLast(framing);
        channel.pipeline().addLast(new Input());
    }

    /** The frames of a WebSocket at the HTTP port are on the heap. */
    private Pool unsentPool() {
        return webSocket == null ? Pool.DOOR_UNSENT : Pool.HTTP_RECORDS;
    }

    /**
     * Runs {@code deliver} now, or once the budget for unsent frames has room, unless the channel closes first. It writes while the
     * channel is writable, and flushes. A door that delivers without this may have its client disconnected because other clients have
     * filled the budget. One call at a time.
     */
    public void deliverWithinBudget(Runnable deliver) {
        if (hasUnsentRoom()) {
            deliver.run();
            return;
        }
        MemoryAccount turn = port.memory().open(unsentPool());
        ChannelFutureListener cancel = closed -> turn.close();
        CompletableFuture<Long> granted = turn.reserve(TURN_BYTES);
        channel.closeFuture().addListener(cancel);
        granted.thenRunAsync(
                () -> {
                    channel.closeFuture().removeListener(cancel);
                    try (turn) {
                        deliver.run();
                    }
                },
                executor());
    }

    /** Whether {@link #deliverWithinBudget} would run its task at once. */
    public boolean hasUnsentRoom() {
        return port.memory().hasRoom(unsentPool());
    }

    /** Whether half of the budget for unsent frames is free, so that a large message need not be {@link #paced}. */
    public boolean hasPlentyOfUnsentRoom() {
        return port.memory().hasPlenty(unsentPool());
    }

    /** Returns the writer of large messages. The first call needs an open channel. */
    public PacedWrites paced() {
        if (paced == null) {
            paced = new PacedWrites();
            channel.pipeline().addBefore(channel.pipeline().context(Input.class).name(), null, paced);
        }
        return paced;
    }

    /**
     * Whether the budget has room to store a message of this size now. The queues would refuse it otherwise, so the door keeps the frame, and
     * asks again in {@code retry}.
     */
    public boolean mayPublish(long bytes, Runnable retry) {
        try (MemoryAccount probe = port.memory().open(Pool.IN_FLIGHT)) {
            if (probe.tryReserve(PUBLISH_ROOM_FACTOR * bytes)) return true;
        }
        if (incoming != null) incoming.arrived();
        if (!isPublishRetryDue)
            channel.eventLoop()
                    .schedule(
                            () -> {
                                isPublishRetryDue = false;
                                retry.run();
                            },
                            PUBLISH_RETRY_MILLIS,
                            MILLISECONDS);
        isPublishRetryDue = true;
        return false;
    }

    public Channel channel() {
        return channel;
    }

    /** Whether each write becomes a message of a WebSocket. */
    public boolean isWebSocket() {
        return webSocket != null || listening.binding().url().isWebSocket();
    }

    /** Runs tasks on the connection's event loop, and drops them once the node has stopped it. */
    public Executor executor() {
        return this::execute;
    }

    /** See {@link #executor}. Any thread. */
    public void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("a task of the connection of {} came after the stop", remote);
        }
    }

    /** The client's address. Behind a proxy it differs from the channel's. */
    public InetSocketAddress remote() {
        return remote;
    }

    /** The TLS and the login rules of the port that the client has connected to. */
    public ListenerSecurity security() {
        return listening.binding().security();
    }

    public InetAddress address() {
        return remote.getAddress();
    }

    /** For the login. Call it after the client's first bytes, when the handshake is complete. */
    public Optional<SSLSession> tls() {
        if (webSocket != null) return webSocket.tls();
        return Optional.ofNullable(encryption).map(handler -> handler.engine().getSession());
    }

    /** Whether the listener has TLS, so that the client must not log in before {@link #startTls}. */
    public boolean requiresTls() {
        return listening.tls() != null;
    }

    /** Encrypts everything that is written or read from now on. Only for {@link DoorListener#bindWithStartTls}. */
    public void startTls() {
        encryption = Objects.requireNonNull(listening.tls(), "the listener has no TLS")
                .server(channel.alloc());
        encryption.handshakeFuture().addListener(done -> {
            // A load balancer's health check only connects and disconnects, which is not worth a line in the log.
            if (done.cause() instanceof IOException && !(done.cause() instanceof SSLException)) channel.close();
            else if (!done.isSuccess()) abort("TLS failed: " + ChannelTls.reason(done.cause()));
        });
        channel.pipeline().addAfter(UNSENT, null, encryption);
    }

    /** Ends the deadline of the login. */
    public void loggedIn() {
        onLoggedIn.run();
        onLoggedIn = () -> {};
        if (webSocket != null) webSocket.onLoggedIn().run();
    }

    /** Adds the connection to the list of clients. If the door is slow to carry out an operator's disconnect, the socket is closed. */
    public void list(ClientLabel label, Consumer<ClientReport> describe, Consumer<String> disconnect) {
        entry.list(label, new ClientControl() {
            @Override
            public void disconnect(String reason) {
                channel.eventLoop().schedule(() -> channel.close(), DISCONNECT_MILLIS_MAX, MILLISECONDS);
                disconnect.accept(reason);
            }

            @Override
            public void describe(ClientReport report) {
                describe.accept(report);
            }
        });
    }

    public RecentReads reads() {
        return entry.reads();
    }

    /** {@code action} runs when the node stops. It finishes the requests in flight and calls {@link #close}, which is the default. */
    public void onStop(Runnable action) {
        onStop = action;
    }

    void stop() {
        executor().execute(() -> onStop.run());
    }

    /** The socket is not read while any reason is set. Bytes that were read already may still arrive. */
    public void setPaused(Object reason, boolean isPaused) {
        if (isPaused == pauses.contains(reason)) return;
        Set<Object> next = new HashSet<>(pauses);
        if (isPaused) next.add(reason);
        else next.remove(reason);
        pauses = next.isEmpty() ? Set.of() : next;
        channel.config().setAutoRead(isClosing || pauses.isEmpty());
    }

    /** While the node does not read, a missing heartbeat is not the client's fault. */
    public boolean isPaused() {
        return !pauses.isEmpty();
    }

    /** Whether the node does not read although the client does. A client that does not read may be the reason for a pause. */
    public boolean isPausedByNode() {
        return isPaused() && channel.isWritable();
    }

    void pauseFor(long nanos) {
        if (nanos <= 0) return;
        if (mute == null) mute = new Mute(channel, () -> setPaused(Mute.class, false));
        mute.atLeastFor(nanos);
        setPaused(Mute.class, mute.isOn());
    }

    /**
     * Counts the incomplete frame that the door's decoder holds. The socket is not read until the memory budget has room for it.
     *
     * @param bytes the frame's whole size, or its greatest possible size if that is unknown; 0 once the frame is complete
     */
    public void expectFrame(long bytes) {
        if (incoming == null && bytes > IncomingFrame.UNCOUNTED_BYTES_MAX && !isClosing())
            incoming = new IncomingFrame(
                    port.memory(), executor(), waits -> setPaused(IncomingFrame.class, waits), () -> abort(STALLED));
        if (incoming != null) incoming.expect(bytes);
    }

    /**
     * Keeps the reservation of a complete frame that has to wait, until the next {@link #expectFrame}.
     *
     * @param awaitsNode false if it waits for the client to read, which may then count as stalled
     * @return the reserved bytes
     */
    public long holdFrame(boolean awaitsNode) {
        if (incoming == null) return 0;
        if (awaitsNode) incoming.arrived();
        else incoming.expect(incoming.reservedBytes());
        return incoming.reservedBytes();
    }

    /**
     * Sends what was written, and closes. Input is discarded until the client closes too, because closing a socket with unread input
     * resets it, and the client would lose the last frames.
     */
    public void close() {
        if (isClosing || !channel.isOpen()) return;
        isClosing = true;
        entry.end();
        if (incoming != null) incoming.close();
        channel.config().setAutoRead(true);
        Future<?> deadline = channel.eventLoop().schedule(() -> channel.close(), closeTimeout.toMillis(), MILLISECONDS);
        channel.closeFuture().addListener(closed -> deadline.cancel(false));
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (!sent.isSuccess() || !(channel instanceof DuplexChannel socket)) channel.close();
            else if (encryption == null) socket.shutdownOutput();
            else encryption.closeOutbound().addListener(notified -> socket.shutdownOutput());
        });
    }

    /** Whether {@link #close} was called or the channel is closed. */
    public boolean isClosing() {
        return isClosing || !channel.isOpen();
    }

    /** Closes at once, and logs why. */
    public void abort(String why) {
        if (webSocket != null) webSocket.abort().accept(why);
        else LOG.info("closing the {} connection of {}: {}", port.protocol(), remote, why);
        channel.close();
    }

    /** Stands before the door's handlers. */
    private final class Input extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (isClosing) {
                bytes.release();
                return;
            }
            if (incoming != null) incoming.received(bytes.readableBytes());
            context.fireChannelRead(bytes);
        }

        /** Only failures of the socket and of TLS arrive here. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException || !channel.isOpen()) channel.close();
            else abort(ChannelTls.reason(cause));
        }
    }
}
