package akkord.protocol.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.websocket.WebSocketPeer;
import akkord.protocol.websocket.WebSocketSession;
import com.typesafe.config.Config;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of an optional door, on its port and over WebSocket. A connection passes the quota on new connections, the
 * connection limits and the memory budget, and gets a deadline for its login. The door then adds its handlers. Any thread.
 */
public final class DoorListener {

    private static final Logger LOG = LoggerFactory.getLogger(DoorListener.class);

    /** The channel, its pipeline, the door's state, and an incomplete frame that is too small to be counted by itself. */
    private static final long CONNECTION_BYTES = 8 << 10;

    /** An estimate; BoringSSL keeps most of a connection's state outside the heap. */
    private static final long TLS_BYTES = 14 << 10;

    /** Netty's default, which an allocator that the connections share does not get by itself. */
    private static final int READS_IN_A_ROW_MAX = 16;

    private final DoorPort port;
    private final long connectionBytes;
    private final Consumer<DoorConnection> onConnection;
    private final Transport transport;
    private final EventLoopGroup loops;
    private final WriteBufferWaterMark unsent;
    private final Duration closeTimeout;
    private final Duration drainTimeout;
    private final AuthenticationBounds loginBounds;
    private final @Nullable ChannelTls tls;
    private final ConnectionLimits limits;
    private final PendingLogins pendingLogins = new PendingLogins();
    private final Set<DoorConnection> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> allClosed = new CompletableFuture<>();
    private volatile @Nullable Channel server;
    private volatile boolean isUnbound;

    /** @param onConnection adds the door's handlers to the end of the pipeline; runs on the connection's event loop */
    public DoorListener(DoorPort port, Consumer<DoorConnection> onConnection) {
        this(port, CONNECTION_BYTES, onConnection);
    }

    /** @param connectionBytes the heap of a connection without TLS, for a door that counts everything beyond it */
    public DoorListener(DoorPort port, long connectionBytes, Consumer<DoorConnection> onConnection) {
        this.port = port;
        this.connectionBytes = connectionBytes;
        this.onConnection = onConnection;
        Config own = port.config().getConfig("akkord.doors");
        int threads = own.getInt("event-loops");
        int unsentBytesMax = Math.toIntExact(own.getBytes("unsent-size-max"));
        transport = Transport.of(port.config().getString("akkord.kafka.transport"));
        loops = new MultiThreadIoEventLoopGroup(
                threads > 0 ? threads : Runtime.getRuntime().availableProcessors(),
                new DefaultThreadFactory("akkord-" + key(), true),
                transport.handlers());
        unsent = new WriteBufferWaterMark(unsentBytesMax / 2, unsentBytesMax);
        closeTimeout = own.getDuration("close-timeout");
        drainTimeout = own.getDuration("drain-timeout");
        tls = port.security().protocol().isEncrypted() ? new ChannelTls(port.security()) : null;
        loginBounds = loginBounds(port);
        limits = new ConnectionLimits(port.counts());
    }

    /** Without TLS and passwords a login costs nothing, so a burst of clients is limited only by the deadline. */
    private static AuthenticationBounds loginBounds(DoorPort port) {
        AuthenticationBounds bounds = AuthenticationBounds.of(port.config());
        if (port.security().protocol().isEncrypted()
                || port.security().protocol().hasSasl()) return bounds;
        return new AuthenticationBounds(
                bounds.timeout(),
                Integer.MAX_VALUE,
                bounds.requestBytesMax(),
                bounds.waitingMax(),
                bounds.jwksTimeout());
    }

    /** Opens the port for a protocol that begins with the TLS handshake, if there is TLS. Fails if the address cannot be bound. */
    public CompletionStage<?> bind() {
        return bind(true);
    }

    /** Opens the port for a protocol that negotiates TLS. Its door calls {@link DoorConnection#startTls}. */
    public CompletionStage<?> bindWithStartTls() {
        return bind(false);
    }

    private CompletionStage<?> bind(boolean startsWithTls) {
        ChannelFuture binding = new ServerBootstrap()
                .group(loops)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_IN_A_ROW_MAX))
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        acceptSocket(channel, startsWithTls);
                    }
                })
                .bind(port.address());
        server = binding.channel();
        return stage(binding).whenComplete((bound, failure) -> {
            if (failure != null) loops.shutdownGracefully(0, 0, MILLISECONDS);
        });
    }

    /** The port as bound, which resolves a requested port of 0. */
    public int port() {
        Channel bound = server;
        return bound == null ? port.address().getPort() : ((InetSocketAddress) bound.localAddress()).getPort();
    }

    /** Serves a WebSocket as one more connection, which the door sees as a channel. Each buffer that it writes is one message. */
    public WebSocketSession acceptWebSocket(WebSocketPeer peer) {
        WebSocketChannel channel = new WebSocketChannel(peer, loops.next(), closeTimeout);
        channel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel registered) {
                // The HTTP port has applied the quota on new connections.
                accept(new DoorConnection(channel, port, closeTimeout, null, peer), connectionBytes);
            }
        });
        return channel.start();
    }

    private void acceptSocket(Channel channel, boolean startsWithTls) {
        DoorConnection connection = new DoorConnection(channel, port, closeTimeout, tls, null);
        OptionalLong delayNanos = port.quotas().connect(connection.address());
        if (delayNanos.isEmpty()) {
            refuse(connection, "it is above the quota on new connections");
            return;
        }
        connection.pauseFor(delayNanos.getAsLong());
        if (tls != null && startsWithTls) connection.startTls();
        accept(connection, connectionBytes + (tls == null ? 0 : TLS_BYTES));
    }

    private void accept(DoorConnection connection, long heapBytes) {
        Channel channel = connection.channel();
        InetAddress address = connection.address();
        if (!limits.enter(address)) {
            refuse(connection, limits.total() + " connections are open (max.connections, max.connections.per.ip)");
            return;
        }
        MemoryAccount account = port.memory().open(Pool.DOOR_CONNECTIONS);
        connections.add(connection);
        channel.closeFuture().addListener(closed -> {
            limits.leave(address);
            account.close();
            connections.remove(connection);
            if (isUnbound && connections.isEmpty()) allClosed.complete(null);
        });
        if (isUnbound) refuse(connection, "the node is stopping");
        else if (!account.tryReserve(heapBytes)) refuse(connection, MemoryAccount.EXHAUSTED);
        else {
            channel.config().setWriteBufferWaterMark(unsent);
            connection.start(pendingLogins.enter(channel, address, loginBounds));
            onConnection.accept(connection);
        }
    }

    private void refuse(DoorConnection connection, String why) {
        LOG.info("refusing a {} connection of {}: {}", port.protocol(), connection.address(), why);
        connection.channel().close();
    }

    /** Accepts no more connections, and tells the open ones to finish ({@link DoorConnection#onStop}). */
    public CompletionStage<?> unbind() {
        isUnbound = true;
        connections.forEach(DoorConnection::stop);
        if (connections.isEmpty()) allClosed.complete(null);
        Channel bound = server;
        return bound == null ? CompletableFuture.allOf() : stage(bound.close());
    }

    /** Waits until the connections have closed, closes those that are left after the drain timeout, and ends the threads. */
    public CompletionStage<?> drain() {
        return allClosed
                .completeOnTimeout(null, drainTimeout.toMillis(), MILLISECONDS)
                .thenCompose(closed -> {
                    connections.forEach(connection -> connection.channel().close());
                    return stage(loops.shutdownGracefully(0, drainTimeout.toMillis(), MILLISECONDS));
                });
    }

    /** The gauge of open connections, such as {@code akkord_stomp_connections}. */
    public Reporter metrics() {
        Metric open = Metric.named(
                Metric.Kind.GAUGE, "akkord_" + key() + "_connections", "Open " + port.protocol() + " connections.");
        return () -> List.of(open.is(connections.size()));
    }

    private String key() {
        return port.protocol().toLowerCase(Locale.ROOT);
    }

    private static CompletionStage<?> stage(Future<?> future) {
        CompletableFuture<Void> stage = new CompletableFuture<>();
        future.addListener(done -> {
            if (done.isSuccess()) stage.complete(null);
            else stage.completeExceptionally(done.cause());
        });
        return stage;
    }
}
