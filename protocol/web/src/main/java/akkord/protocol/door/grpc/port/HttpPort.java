package akkord.protocol.door.grpc.port;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.actor.typed.javadsl.Adapter;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.ActorAttributes;
import akka.stream.IgnoreComplete$;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.TLS;
import akka.stream.javadsl.TLSPlacebo;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;
import akkord.protocol.roster.RosterEntry;
import akkord.protocol.security.authentication.UnauthenticatedConnections;
import com.google.common.primitives.Ints;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections and passes their requests to one handler. Each connection goes through the quota on new
 * connections, the limit on unauthenticated connections, the memory budget, TLS, and the limit on header blocks, in
 * this order.
 */
public final class HttpPort {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);
    private static final String TLS_DISPATCHER = "akkord.tls-dispatcher";
    private static final String[] APPLICATION_PROTOCOLS = {"h2", "http/1.1"};

    /** Connections that the memory budget has no room for stay for a moment: they may be from another node, or need their refusal. */
    private static final int SURPLUS_CONNECTIONS_MAX = 64;

    private static final Duration SURPLUS_TIME_MAX = Duration.ofSeconds(5);

    /** {@link GatheredWrites} may take this part of the memory for connections. */
    private static final int GATHERING_DIVISOR = 8;

    private final ActorSystem system;
    private final MemoryBudget memory;
    private final UnauthenticatedConnections<PortConnection> surplus = new UnauthenticatedConnections<>();
    private final Semaphore gathering;
    private final ServerSettings server;
    private final PortSettings settings;
    private final Protection protection;
    private final HttpEngines engines;
    private final UnauthenticatedConnections<PortConnection> unauthenticated = new UnauthenticatedConnections<>();
    private final AtomicInteger open = new AtomicInteger();

    /**
     * @param tls creates the engine of each new connection; empty for no TLS
     * @param asksForCredentials whether a connection counts as unauthenticated until {@link
     *     PortConnection#authenticated}
     */
    public record Protection(Optional<Supplier<SSLEngine>> tls, boolean asksForCredentials, QuotaLedger quotas) {}

    public HttpPort(ActorSystem system, ServerSettings server, Protection protection) {
        this.system = system;
        this.server = server;
        this.protection = protection;
        memory = NodeMemory.of(Adapter.toTyped(system));
        long gatheringMax =
                memory.limits().max(Pool.HTTP_CONNECTIONS) / GATHERING_DIVISOR / GatheredWrites.HELD_BYTES_MAX;
        gathering = new Semaphore(Ints.saturatedCast(gatheringMax));
        settings = PortSettings.from(system.settings().config());
        engines = new HttpEngines(
                system,
                (akka.http.scaladsl.settings.ServerSettings) server,
                settings,
                protection.tls().isPresent());
    }

    /** Fails with the cause when the address cannot be bound. */
    public CompletionStage<Tcp.ServerBinding> bind(
            String host, int port, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return Tcp.get(system)
                .bind(host, port, server.getBacklog(), server.getSocketOptions(), false, Optional.empty())
                .mapAsync(1, this::behindHandshakes)
                .mapAsyncUnordered(server.getMaxConnections(), socket -> accept(socket, handler))
                .to(Sink.ignore())
                .run(system);
    }

    /** Waits for the requests in progress, then ends those that are left and all connections. */
    public CompletionStage<?> terminate(Duration deadline) {
        return engines.terminate(deadline);
    }

    /**
     * Accepts connections only as fast as the TLS threads progress, so that a burst waits in the listen backlog, in
     * order and at no cost.
     */
    private CompletionStage<Tcp.IncomingConnection> behindHandshakes(Tcp.IncomingConnection socket) {
        return protection.tls().isEmpty()
                ? CompletableFuture.completedFuture(socket)
                : CompletableFuture.supplyAsync(
                        () -> socket, system.dispatchers().lookup(TLS_DISPATCHER));
    }

    /** Never fails: that would end the port. */
    private CompletionStage<Done> accept(
            Tcp.IncomingConnection socket, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        try {
            OptionalLong delayNanos =
                    protection.quotas().connect(socket.remoteAddress().getAddress());
            boolean isFull = protection.tls().isPresent() && open.get() >= settings.encryptedConnectionsMax();
            if (delayNanos.isPresent() && !isFull) {
                CompletionStage<Done> ended = serve(socket, Duration.ofNanos(delayNanos.getAsLong()), handler);
                open.incrementAndGet();
                return ended.whenComplete((done, never) -> open.decrementAndGet());
            }
            LOG.info(
                    "refusing a connection of {} to the gRPC port: {}",
                    socket.remoteAddress(),
                    isFull
                            ? settings.encryptedConnectionsMax()
                                    + " connections with TLS are open (akkord.grpc.connections.encrypted-max)"
                            : "it is above the quota on new connections");
        } catch (RuntimeException fault) {
            LOG.error("a connection of {} to the gRPC port cannot be served", socket.remoteAddress(), fault);
        }
        socket.handleWith(Flow.fromSinkAndSource(Sink.cancelled(), Source.empty()), system);
        return CompletableFuture.completedFuture(Done.done());
    }

    private CompletionStage<Done> serve(
            Tcp.IncomingConnection socket,
            Duration delay,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        SSLEngine engine =
                protection.tls().map(Supplier::get).map(HttpPort::offeringHttp).orElse(null);
        RosterEntry entry = new RosterEntry(
                ClientRoster.of(Adapter.toTyped(system)),
                socket.remoteAddress(),
                socket.localAddress().getPort(),
                engine != null,
                system.dispatcher());
        PortConnection connection = new PortConnection(entry, engine, settings, memory, system.dispatcher());
        if (!connection.admit()) addSurplus(connection);
        RemoteAddress remote = RemoteAddress.create(socket.remoteAddress());
        Flow<ByteString, ByteString, NotUsed> network = Flow.fromGraph(
                        new GatheredWrites(() -> reserveWrites(connection)))
                .via(connection.plug().<ByteString>flow())
                .map(bytes -> counted(bytes, entry::sent))
                .viaMat(socket.flow(), Keep.right())
                .map(bytes -> counted(bytes, entry::received))
                .via(new WebSocketReads(connection, memory));
        if (!delay.isZero()) network = network.initialDelay(delay);
        if (protection.asksForCredentials())
            network = network.mapAsync(1, connection::admit).filter(bytes -> !connection.isClosed());
        network = network.mapAsync(1, connection::whenReadable);
        if (protection.asksForCredentials() || engine != null) addStranger(connection);
        connection.whenAuthenticated().thenRun(() -> unauthenticated.remove(connection));
        BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> tls =
                engine == null ? unencrypted() : encrypted(connection, engine, delay);
        return engines.serve(
                        request -> answer(
                                connection,
                                ((HttpRequest) request).addAttribute(AttributeKeys.remoteAddress, remote),
                                handler),
                        frames(connection),
                        connection.streams())
                .join(tls)
                .join(engines.idleTimeout(socket.remoteAddress()).join(network))
                .addAttributes(engines.attributes())
                .run(system)
                .handle((done, broken) -> {
                    connection.ended();
                    surplus.remove(connection);
                    unauthenticated.remove(connection);
                    return Done.done();
                });
    }

    private static ByteString counted(ByteString bytes, LongConsumer counter) {
        counter.accept(bytes.size());
        return bytes;
    }

    private boolean reserveWrites(PortConnection connection) {
        if (!gathering.tryAcquire()) return false;
        MemoryAccount account = memory.open(Pool.HTTP_CONNECTIONS);
        boolean isReserved = account.tryReserve(GatheredWrites.HELD_BYTES_MAX);
        (isReserved ? connection.whenEnded() : CompletableFuture.completedFuture(null)).thenRun(() -> {
            account.close();
            gathering.release();
        });
        return isReserved;
    }

    private void addSurplus(PortConnection connection) {
        String why = "this node's memory for connections is used up (akkord.memory, AKKORD_HEAP)";
        surplus.add(connection, connection.address(), SURPLUS_CONNECTIONS_MAX).ifPresent(one -> one.close(why));
        Cancellable timeout = system.scheduler()
                .scheduleOnce(
                        SURPLUS_TIME_MAX,
                        () -> {
                            if (!connection.admit() && !connection.hasEnded()) connection.close(why);
                        },
                        system.dispatcher());
        connection.whenKept().thenRun(() -> {
            timeout.cancel();
            surplus.remove(connection);
        });
    }

    private void addStranger(PortConnection connection) {
        int max = settings.unauthenticatedConnectionsMax();
        unauthenticated
                .add(connection, connection.address(), max)
                .ifPresent(one -> one.close("more than " + max + " connections have not authenticated"));
    }

    @SuppressWarnings("unchecked") // BidiFlow outputs are covariant, which only Scala can express
    private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> unencrypted() {
        return (BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>)
                (BidiFlow<?, ?, ?, ?, ?>) TLSPlacebo.getInstance();
    }

    private static SSLEngine offeringHttp(SSLEngine engine) {
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(APPLICATION_PROTOCOLS);
        engine.setSSLParameters(parameters);
        return engine;
    }

    private BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> encrypted(
            PortConnection connection, SSLEngine engine, Duration delay) {
        Flow<SslTlsInbound, SslTlsInbound, NotUsed> decrypted = Flow.<SslTlsInbound>create()
                .initialTimeout(settings.handshakeTimeout().plus(delay))
                .mapError(SSLException.class, refused -> connection.close("TLS failed: " + refused.getMessage()))
                .mapError(
                        TimeoutException.class,
                        late -> connection.close("it did not finish its handshake or send a request in time"));
        return BidiFlow.fromFlows(Flow.<SslTlsOutbound>create(), decrypted)
                .atop(TLS.create(() -> engine, IgnoreComplete$.MODULE$)
                        .withAttributes(ActorAttributes.dispatcher(TLS_DISPATCHER)))
                .atop(BidiFlow.fromGraph(new HttpsHint()));
    }

    private Predicate<ByteString> frames(PortConnection connection) {
        HeaderBlockBound bound = new HeaderBlockBound(settings.headerBlockBytesMax());
        return bytes -> {
            if (bound.admits(bytes)) {
                connection.streams().received(bytes);
                return true;
            }
            connection.close("it sent a header block or control frame of more than " + settings.headerBlockBytesMax()
                    + " bytes");
            return false;
        };
    }

    private CompletionStage<akka.http.scaladsl.model.HttpResponse> answer(
            PortConnection connection,
            HttpRequest request,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        if (!protection.asksForCredentials()) connection.authenticated();
        Exchange exchange = connection.begin(HttpEngines.streamId(request));
        return CompletableFuture.completedFuture(
                        request.addAttribute(PortConnection.KEY, connection).addAttribute(Exchange.KEY, exchange))
                .thenCompose(marked -> connection.serve(marked, handler))
                .handle((response, fault) -> {
                    if (fault == null && isWebSocketUpgrade(request, response)) connection.beginWebSocket();
                    return (akka.http.scaladsl.model.HttpResponse)
                            exchange.counted(fault == null ? response : failed(fault));
                });
    }

    private static boolean isWebSocketUpgrade(HttpRequest request, HttpResponse response) {
        return response.status().equals(StatusCodes.SWITCHING_PROTOCOLS)
                && request.getAttribute(AttributeKeys.webSocketUpgrade).isPresent();
    }

    private static HttpResponse failed(Throwable fault) {
        LOG.error("a request at the gRPC port could not be handled", fault);
        return HttpResponse.create().withStatus(StatusCodes.INTERNAL_SERVER_ERROR);
    }
}
