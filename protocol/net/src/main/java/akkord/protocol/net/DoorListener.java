package akkord.protocol.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.address.SitePolicy;
import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.security.Hosts;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.websocket.WebSocketEndpoint;
import akkord.protocol.websocket.WebSocketEndpoint.MessageType;
import akkord.protocol.websocket.WebSocketPeer;
import akkord.protocol.websocket.WebSocketSession;
import com.typesafe.config.Config;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of an optional door, on its ports and over the WebSocket of the HTTP port. A connection passes the quota on new connections, the
 * connection limits and the memory budget, and gets a deadline for its login. The door then adds its handlers. Any thread.
 */
public final class DoorListener {

    private static final Logger LOG = LoggerFactory.getLogger(DoorListener.class);

    /** The channel, its pipeline, the door's state, and an incomplete frame that is too small to be counted by itself. */
    private static final long CONNECTION_BYTES = 8 << 10;

    private final DoorPort port;
    private final long connectionBytes;
    private final Consumer<DoorConnection> onConnection;
    private final Transport transport;
    private final EventLoopGroup loops;
    private final WriteBufferWaterMark unsent;
    private final Duration closeTimeout;
    private final Duration drainTimeout;
    private final AuthenticationBounds loginBounds;
    private final List<ListeningPort> ports;
    private final List<String> trustedProxies;
    private final ConnectionLimits limits;
    private final PendingLogins pendingHeaders = new PendingLogins();
    private final Set<DoorConnection> connections = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> allClosed = new CompletableFuture<>();
    private final List<Channel> servers = new CopyOnWriteArrayList<>();
    private volatile List<String> subprotocols = List.of();
    private volatile MessageType messageType = MessageType.BINARY;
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
        loops = new DoorLoops(
                threads > 0 ? threads : Runtime.getRuntime().availableProcessors(),
                "akkord-" + key(),
                transport.handlers(() -> port.memory().hasPlenty(Pool.RECEIVING)));
        unsent = new WriteBufferWaterMark(unsentBytesMax / 2, unsentBytesMax);
        closeTimeout = own.getDuration("close-timeout");
        drainTimeout = own.getDuration("drain-timeout");
        trustedProxies = own.getStringList("trusted-proxies");
        loginBounds = AuthenticationBounds.of(port.config());
        ports = port.bindings().stream()
                .map(binding -> ListeningPort.of(binding, loginBounds))
                .toList();
        limits = new ConnectionLimits(port.counts());
    }

    /**
     * Sets how the protocol is spoken over WebSocket. Call it before {@link #bind}.
     *
     * @param subprotocols the preferred one first
     */
    public void overWebSocket(List<String> subprotocols, MessageType messageType) {
        this.subprotocols = subprotocols;
        this.messageType = messageType;
    }

    /** Returns the WebSocket for the HTTP port. It is empty unless the door has a port with the HTTP port's TLS and logins. */
    public Optional<WebSocketEndpoint> httpEndpoint() {
        return ports.stream()
                .filter(one -> one.binding().url().isLikeGrpc())
                .findFirst()
                .map(one -> new WebSocketEndpoint(
                        "/" + key(),
                        port.protocol() + " over WebSocket",
                        subprotocols,
                        messageType,
                        peer -> acceptWebSocket(one, peer)));
    }

    /** Opens the ports for a protocol that begins with the TLS handshake, if there is TLS. Fails if an address cannot be bound. */
    public CompletionStage<?> bind() {
        return bind(true);
    }

    /** Opens the ports for a protocol that negotiates TLS. Its door calls {@link DoorConnection#startTls}. */
    public CompletionStage<?> bindWithStartTls() {
        return bind(false);
    }

    private CompletionStage<?> bind(boolean startsWithTls) {
        return CompletableFuture.allOf(
                        ports.stream().map(one -> bind(one, startsWithTls)).toArray(CompletableFuture[]::new))
                .whenComplete((bound, failure) -> {
                    if (failure != null) loops.shutdownGracefully(0, 0, MILLISECONDS);
                });
    }

    private CompletableFuture<?> bind(ListeningPort listening, boolean startsWithTls) {
        ChannelFuture binding = new ServerBootstrap()
                .group(loops)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.RECVBUF_ALLOCATOR, listening.acceptPace())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadSizes(port.memory()))
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Consumer<InetSocketAddress> onClient =
                                client -> acceptSocket(channel, client, listening, startsWithTls);
                        if (listening.binding().url().isProxied()) awaitProxyHeader(channel, onClient);
                        else onClient.accept((InetSocketAddress) channel.remoteAddress());
                    }
                })
                .bind(listening.binding().address());
        servers.add(binding.channel());
        return stage(binding);
    }

    /** The ports as bound, which resolves a requested port of 0. */
    List<Integer> boundPorts() {
        return servers.stream()
                .map(server -> ((InetSocketAddress) server.localAddress()).getPort())
                .toList();
    }

    /** Serves a WebSocket as one more connection, which the door sees as a channel. Each buffer that it writes is one message. */
    private WebSocketSession acceptWebSocket(ListeningPort likeGrpc, WebSocketPeer peer) {
        WebSocketChannel channel = new WebSocketChannel(peer, loops.next(), closeTimeout);
        channel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel registered) {
                // The HTTP port has applied the quota on new connections.
                DoorConnection connection =
                        new DoorConnection(channel, peer.address(), port, closeTimeout, likeGrpc, peer);
                if (!admit(connection, connectionBytes)) return;
                connection.start(null);
                onConnection.accept(connection);
            }
        });
        return channel.start();
    }

    /** The limits and quotas apply afterwards, to the address that the header names. */
    private void awaitProxyHeader(Channel channel, Consumer<InetSocketAddress> onClient) {
        InetAddress proxy = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        if (trustedProxies.stream().noneMatch(trusted -> Hosts.covers(trusted, proxy.getHostAddress()))) {
            refuse(channel, proxy, "it is not in akkord.doors.trusted-proxies");
            return;
        }
        Runnable leave = pendingHeaders.enter(channel, proxy, loginBounds);
        channel.pipeline()
                .addLast(new ProxyHeader(onClient.andThen(client -> leave.run()), why -> refuse(channel, proxy, why)));
    }

    private void acceptSocket(
            Channel channel, InetSocketAddress client, ListeningPort listening, boolean startsWithTls) {
        DoorConnection connection = new DoorConnection(channel, client, port, closeTimeout, listening, null);
        OptionalLong delayNanos = port.quotas().connect(connection.address());
        if (delayNanos.isEmpty()) {
            refuse(connection, "it is above the quota on new connections");
            return;
        }
        connection.pauseFor(delayNanos.getAsLong());
        if (!admit(connection, connectionBytes + listening.transportBytes())) return;
        connection.start(connection.isWebSocket() ? upgrade(connection) : null);
        if (connection.requiresTls() && startsWithTls) connection.startTls();
        if (!connection.isWebSocket()) onConnection.accept(connection);
    }

    private WebSocketUpgrade upgrade(DoorConnection connection) {
        SecurityProtocol security = connection.security().protocol();
        SitePolicy sites = SitePolicy.of(
                port.config().getConfig("akkord.http"), security != SecurityProtocol.PLAINTEXT, port.advertisedHost());
        WebSocketHandshake handshake = new WebSocketHandshake(subprotocols, security, sites);
        return new WebSocketUpgrade(connection, handshake, messageType, () -> onConnection.accept(connection));
    }

    /** Counts the connection against the limits. Returns false if it has been refused. */
    private boolean admit(DoorConnection connection, long heapBytes) {
        Channel channel = connection.channel();
        InetAddress address = connection.address();
        if (!limits.enter(address)) {
            refuse(connection, limits.total() + " connections are open (max.connections, max.connections.per.ip)");
            return false;
        }
        MemoryAccount account = port.memory().open(Pool.DOOR_CONNECTIONS);
        connections.add(connection);
        channel.closeFuture().addListener(closed -> {
            connection.closed();
            limits.leave(address);
            account.close();
            connections.remove(connection);
            if (isUnbound && connections.isEmpty()) allClosed.complete(null);
        });
        if (isUnbound) refuse(connection, "the node is stopping");
        else if (!account.tryConnect(address, heapBytes)) refuse(connection, MemoryAccount.EXHAUSTED);
        else {
            channel.config().setWriteBufferWaterMark(unsent);
            return true;
        }
        return false;
    }

    private void refuse(DoorConnection connection, String why) {
        refuse(connection.channel(), connection.address(), why);
    }

    private void refuse(Channel channel, InetAddress address, String why) {
        LOG.info("refusing a {} connection of {}: {}", port.protocol(), address, why);
        channel.close();
    }

    /** Accepts no more connections, and tells the open ones to finish ({@link DoorConnection#onStop}). */
    public CompletionStage<?> unbind() {
        isUnbound = true;
        connections.forEach(DoorConnection::stop);
        if (connections.isEmpty()) allClosed.complete(null);
        return CompletableFuture.allOf(
                servers.stream().map(server -> stage(server.close())).toArray(CompletableFuture[]::new));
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

    private static CompletableFuture<?> stage(Future<?> future) {
        CompletableFuture<Void> stage = new CompletableFuture<>();
        future.addListener(done -> {
            if (done.isSuccess()) stage.complete(null);
            else stage.completeExceptionally(done.cause());
        });
        return stage;
    }
}
