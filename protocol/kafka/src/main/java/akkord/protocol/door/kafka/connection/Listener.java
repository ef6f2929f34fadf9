package akkord.protocol.door.kafka.connection;

import akkord.protocol.config.SecurityProtocol;
import akkord.protocol.door.kafka.login.Login;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.net.ChannelTls;
import akkord.protocol.net.ConnectionLimits;
import akkord.protocol.net.CountedBytes;
import akkord.protocol.net.PendingLogins;
import akkord.protocol.net.Transport;
import akkord.protocol.net.WatchedLoops;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.roster.RosterEntry;
import akkord.protocol.security.listener.ListenerSecurity;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections on the ports of a door, limits and watches them all together, and ends them in an orderly way. */
public final class Listener {

    /** The client id prefix of followers, whose connections are exempt from the limits. */
    public static final String FOLLOWERS_CLIENT_ID = "akkord-replica-";

    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    private static final long SWEEP_MILLIS = 1000;

    /** Answers of this many bytes, regions aside, may wait for a client before it is no longer read from. */
    private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(512 * 1024, 1024 * 1024);

    private static final long PLAIN_CONNECTION_BYTES = 2 << 10;

    /** An estimate; BoringSSL keeps most of a connection's state outside the heap. */
    private static final long ENCRYPTED_CONNECTION_BYTES = 16 << 10;

    private final ListenerSettings settings;
    private final Services services;
    private final ConnectionLimits limits;
    private final FollowerPlaces followers;
    private final SharedMemory memory;
    private final EventLoopGroup loops;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Map<String, Integer> connectionsByListener = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> allEnded = new CompletableFuture<>();
    private final PendingLogins pendingLogins = new PendingLogins();
    private final List<Channel> servers = new CopyOnWriteArrayList<>();
    private volatile boolean closing;

    private Listener(ListenerSettings settings, Services services, Transport transport) {
        this.settings = settings;
        this.services = services;
        this.limits = new ConnectionLimits(settings.connectionCounts());
        this.followers = new FollowerPlaces(services.isOtherNode());
        this.memory = SharedMemory.of(settings, services.memory().limits());
        this.loops = new WatchedLoops(settings.eventLoops(), "akkord-kafka", transport.handlers(() -> services.memory()
                .hasPlenty(Pool.KAFKA_RECEIVING)));
    }

    /** Fails with {@link java.io.IOException} if the address cannot be bound. */
    public static CompletionStage<Listener> bind(
            ListenerSettings settings, Services services, Transport transport, InetSocketAddress address) {
        return bind(settings, services, transport, List.of(new ListenerPort(address, ListenerSecurity.OPEN)));
    }

    /**
     * Binds all ports or none.
     *
     * @param ports the inter-broker listener first
     */
    public static CompletionStage<Listener> bind(
            ListenerSettings settings, Services services, Transport transport, List<ListenerPort> ports) {
        Listener listener = new Listener(settings, services, transport);
        CompletableFuture<Listener> bound = CompletableFuture.completedFuture(listener);
        for (ListenerPort port : ports) {
            boolean ofNodes = ports.size() > 1 && ports.indexOf(port) == 0;
            bound = bound.thenCompose(before -> listener.open(transport, port, ofNodes));
        }
        return bound.whenComplete((all, failure) -> {
            if (failure != null) listener.loops.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
            else
                listener.servers
                        .get(0)
                        .eventLoop()
                        .scheduleAtFixedRate(listener::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        });
    }

    private CompletionStage<Listener> open(Transport transport, ListenerPort port, boolean ofNodes) {
        ListenerSecurity security = port.security();
        connectionsByListener.put(security.name(), 0);
        ChannelTls tls = security.protocol().isEncrypted() ? new ChannelTls(security) : null;
        if (tls != null)
            LOG.info("listener {} is {}, encrypted by {}", security.name(), security.protocol(), tls.engine());
        CompletableFuture<Listener> opened = new CompletableFuture<>();
        ChannelFuture binding = bootstrap(transport, channel -> accept(channel, security, tls, ofNodes))
                .bind(port.address());
        servers.add(binding.channel());
        binding.addListener(done -> {
            if (done.isSuccess()) opened.complete(this);
            else opened.completeExceptionally(done.cause());
        });
        return opened;
    }

    private ServerBootstrap bootstrap(Transport transport, Consumer<Channel> onAccepted) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, settings.backlog())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        onAccepted.accept(channel);
                    }
                });
        if (settings.sendBufferBytes() > 0) bootstrap.childOption(ChannelOption.SO_SNDBUF, settings.sendBufferBytes());
        if (settings.receiveBufferBytes() > 0)
            bootstrap.childOption(ChannelOption.SO_RCVBUF, settings.receiveBufferBytes());
        return bootstrap;
    }

    private void accept(Channel channel, ListenerSecurity security, @Nullable ChannelTls tls, boolean ofNodes) {
        EventLoops.carriesWork(channel.eventLoop());
        InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        OptionalLong delayNanos = ofNodes
                ? services.quotas().connectAmongNodes(address)
                : services.quotas().connect(address);
        if (delayNanos.isEmpty()) {
            LOG.info("refusing a Kafka connection of {}: it is above the quota on new connections", address);
            channel.close();
            return;
        }
        Admission admission =
                new Admission(limits, followers, address, security.secret().isPresent());
        MemoryAccount account = services.memory().open(Pool.KAFKA_CONNECTIONS);
        channel.closeFuture().addListener(ended -> account.close());
        long heapBytes = tls == null ? PLAIN_CONNECTION_BYTES : ENCRYPTED_CONNECTION_BYTES;
        if (closing || !admission.enter(account.tryConnect(address, heapBytes))) {
            LOG.info("refusing a Kafka connection of {}: {} connections are open", address, limits.total());
            channel.close();
            return;
        }
        FrameAllocator allocator = new FrameAllocator(() -> services.memory().isShort(Pool.KAFKA_RECEIVING));
        Login login = login(channel, address, security, admission);
        RosterEntry entry = CountedBytes.track(
                services.roster(), channel, (InetSocketAddress) channel.remoteAddress(), tls != null);
        Connection connection =
                new Connection(settings.connection(), services, memory, channel, allocator, login, entry);
        admission.onNode(() -> {
            account.set(heapBytes);
            connection.servesNode();
        });
        connection.mute(delayNanos.getAsLong());
        connections.add(connection);
        connectionsByListener.merge(security.name(), 1, Integer::sum);
        channel.closeFuture().addListener(ended -> {
            admission.leave();
            connections.remove(connection);
            connectionsByListener.merge(security.name(), -1, Integer::sum);
            if (closing && connections.isEmpty()) allEnded.complete(null);
        });
        if (tls == null) channel.config().setRecvByteBufAllocator(allocator);
        else EncryptedTransfer.addTo(channel, tls, login, memory.unsentAnswers());
        channel.pipeline().addLast(admission, connection);
        if (closing) connection.drainAndClose();
    }

    private Login login(Channel channel, InetAddress address, ListenerSecurity security, Admission admission) {
        Runnable cameIn = security.protocol() == SecurityProtocol.PLAINTEXT
                ? () -> {}
                : pendingLogins.enter(channel, address, security.bounds());
        return new Login(security, address, channel.eventLoop(), caller -> {
            cameIn.run();
            if (caller.node()) admission.leaveAsNode();
        });
    }

    private void sweep() {
        long now = System.nanoTime();
        connections.forEach(connection -> connection.sweep(now));
        long stalledNanos = settings.partialRequestStalledAfter().toNanos();
        if (memory.partialRequests().isWaitedFor(now, stalledNanos)) dropStalledRequests(now, stalledNanos);
    }

    private record PartialRequest(Connection connection, long bytes, long idleNanos) {}

    /**
     * Drops the longest-idle incomplete requests, including those that wait for memory, until half of that memory is
     * free.
     */
    private void dropStalledRequests(long now, long stalledNanos) {
        List<PartialRequest> longestIdleFirst = connections.stream()
                .map(connection -> new PartialRequest(
                        connection, connection.partialRequestBytes(), now - connection.lastActivityNanos()))
                .filter(partial -> partial.bytes() > 0 && partial.idleNanos() > stalledNanos)
                .sorted(Comparator.comparingLong(PartialRequest::idleNanos).reversed())
                .toList();
        long toFree = memory.partialRequests().bytesMax() / 2;
        for (PartialRequest partial : longestIdleFirst) {
            if (toFree <= 0) return;
            toFree -= partial.bytes();
            partial.connection().dropPartialRequest();
        }
    }

    /** Resets the connections from an address that a node has left. */
    public void disconnect(InetAddress abandoned) {
        connections.forEach(connection -> connection.abortIfFrom(abandoned));
    }

    /** The periodic sweep alone would miss a user who is removed and added again between two of its runs. Any thread. */
    public void disconnectRemovedUsers() {
        connections.forEach(Connection::closeIfUserIsRemoved);
    }

    /** The first port as bound, which resolves a requested port of 0. */
    public int port() {
        return ((InetSocketAddress) servers.get(0).localAddress()).getPort();
    }

    public int openConnections() {
        return connections.size();
    }

    public Map<String, Integer> openConnectionsByListener() {
        return Map.copyOf(connectionsByListener);
    }

    /**
     * Stops accepting and reading, answers the requests in flight, then closes. Completes when all connections are
     * closed.
     */
    public CompletionStage<Void> close() {
        closing = true;
        servers.forEach(Channel::close);
        connections.forEach(Connection::drainAndClose);
        if (connections.isEmpty()) allEnded.complete(null);
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        allEnded.orTimeout(settings.drainTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((ok, tooLong) -> loops.shutdownGracefully(
                                0, settings.drainTimeout().toMillis(), TimeUnit.MILLISECONDS)
                        .addListener(done -> stopped.complete(null)));
        return stopped;
    }
}
