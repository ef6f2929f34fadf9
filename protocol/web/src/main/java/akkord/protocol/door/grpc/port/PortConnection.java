package akkord.protocol.door.grpc.port;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.StreamTcpException;
import akka.util.ByteString;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.roster.RecentReads;
import akkord.protocol.roster.RosterEntry;
import akkord.protocol.security.Caller;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to the gRPC port. Each of its requests carries it. Any thread. */
public final class PortConnection {
    static final AttributeKey<PortConnection> KEY = AttributeKey.create("akkord-connection", PortConnection.class);

    private static final Logger LOG = LoggerFactory.getLogger(PortConnection.class);
    private static final int REFUSALS_LOGGED_MAX = 10;
    private static final int FEW_CALLS = 16;

    /** A paused connection also looks again after this time, since other connections may have released memory. */
    private static final long PAUSE_MILLIS_MAX = 100;

    private final RosterEntry entry;
    private final InetSocketAddress remote;
    private final @Nullable SSLEngine engine;
    private final PortSettings settings;
    private final SharedKillSwitch plug = KillSwitches.shared("connection");
    private final CompletableFuture<Void> authenticated = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicLong unansweredBytes = new AtomicLong();
    private final AtomicInteger unansweredRequests = new AtomicInteger();

    private final AtomicReference<Caller> lastCaller = new AtomicReference<>();
    private final AtomicReference<CompletableFuture<Void>> lastTurn =
            new AtomicReference<>(CompletableFuture.completedFuture(null));
    private final Set<String> refusals = new HashSet<>();
    private final MemoryBudget memory;
    private final Executor executor;
    private final MemoryAccount account;
    private final StreamBuffers buffers;
    private final Http2Streams streams;
    private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> kept = new CompletableFuture<>();
    private volatile boolean isWebSocket;

    PortConnection(
            RosterEntry entry,
            @Nullable SSLEngine engine,
            PortSettings settings,
            MemoryBudget memory,
            Executor executor) {
        this.executor = executor;
        this.entry = entry;
        this.remote = entry.remote();
        this.engine = engine;
        this.settings = settings;
        this.memory = memory;
        account = memory.open(Pool.HTTP_CONNECTIONS);
        buffers = new StreamBuffers(memory);
        streams = new Http2Streams(buffers);
    }

    public static PortConnection of(HttpRequest request) {
        return request.getAttribute(KEY)
                .orElseThrow(() -> new IllegalArgumentException("the request has not come through the gRPC port"));
    }

    public InetSocketAddress remote() {
        return remote;
    }

    public InetAddress address() {
        return remote.getAddress();
    }

    public Optional<SSLSession> tls() {
        return Optional.ofNullable(engine).map(SSLEngine::getSession);
    }

    /**
     * Marks the connection as authenticated, after a request with valid credentials or one that needs none. This lifts
     * the limits on unauthenticated connections.
     */
    public void authenticated() {
        authenticated.complete(null);
    }

    /** Shows the connection in the list of clients, under the names of its latest request. */
    public void list(HttpRequest request, String protocol, Caller caller, String clientId) {
        String library = request.getHeader("user-agent").map(HttpHeader::value).orElse("");
        entry.list(new ClientLabel(protocol, caller, clientId, library, ""), this::abort);
    }

    public RecentReads reads() {
        return entry.reads();
    }

    /** Runs this connection's credential checks one at a time, so that its streams cannot fill the shared queue. */
    public <T> CompletionStage<T> inTurn(Executor executor, Supplier<CompletionStage<T>> check) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<Void> before = lastTurn.getAndSet(turn);
        // A long queue would otherwise be run recursively on one stack.
        Executor where = before.isDone() ? Runnable::run : executor;
        return before.thenComposeAsync(
                        free -> hasEnded()
                                ? CompletableFuture.<T>failedFuture(new RejectedExecutionException())
                                : check.get(),
                        where)
                .whenComplete((result, failure) -> turn.complete(null));
    }

    /** Whether the connection's previous request had another caller. Every request has credentials, but only such a one counts as a login. */
    public boolean isNewCaller(Caller caller) {
        return !caller.equals(lastCaller.getAndSet(caller));
    }

    /** Whether to log this refusal; a client may repeat a refused call as fast as it can. */
    public synchronized boolean isNewRefusal(String reason) {
        return refusals.size() < REFUSALS_LOGGED_MAX && refusals.add(reason);
    }

    /** Releases the connection's memory. Queued credential checks are skipped. */
    void ended() {
        ended.complete(null);
        entry.end();
        account.close();
        buffers.close();
        streams.closeAll();
        exchanges.forEach(Exchange::cancelled);
    }

    /** Counts the connection in the budget, unless that is done. False if there is no room for it. */
    boolean admit() {
        if (kept.isDone()) return true;
        synchronized (kept) {
            if (!kept.isDone() && !account.tryConnect(address(), heapBytes())) return false;
            kept.complete(null);
            return true;
        }
    }

    /** A connection with many open calls leaves the last eighth of their memory to the other connections. */
    boolean mayHaveCall(long bytes) {
        return exchanges.size() <= FEW_CALLS
                || memory.held(Pool.CALLS) + bytes <= memory.limits().max(Pool.CALLS) / 8 * 7;
    }

    /** Counts the connection whether or not there is room. */
    void keep() {
        if (kept.isDone()) return;
        synchronized (kept) {
            account.set(heapBytes());
            kept.complete(null);
        }
    }

    void beginWebSocket() {
        isWebSocket = true;
    }

    boolean isWebSocket() {
        return isWebSocket;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    CompletionStage<Void> whenEnded() {
        return ended;
    }

    CompletionStage<Void> whenKept() {
        return kept;
    }

    private long heapBytes() {
        return engine == null ? PortSettings.PLAIN_CONNECTION_BYTES : PortSettings.ENCRYPTED_CONNECTION_BYTES;
    }

    /** @param streamId 0 in HTTP/1.1 */
    Exchange begin(int streamId) {
        CompletableFuture<Void> closed = streams.closed(streamId);
        Exchange exchange = new Exchange(this, streamId, closed, memory);
        exchanges.add(exchange);
        if (streamId > 0) closed.thenRun(exchange::cancelled);
        if (hasEnded()) exchange.cancelled();
        return exchange;
    }

    void remove(Exchange exchange) {
        exchanges.remove(exchange);
        buffers.forget(exchange.streamId());
    }

    Http2Streams streams() {
        return streams;
    }

    StreamBuffers buffers() {
        return buffers;
    }

    /**
     * Holds back the socket's bytes while HTTP/2 has buffered more than the budget allows. A response that waits for the client may
     * need a window update that is behind these bytes, so such a connection is only slowed down.
     */
    CompletionStage<ByteString> whenReadable(ByteString bytes) {
        if (buffers.isOverdrawn() && (buffers.holdsMuch() || isSending()))
            throw close("its unread requests do not fit this node's memory for clients (akkord.memory)");
        CompletableFuture<Void> changed = new CompletableFuture<>();
        if (hasEnded() || !buffers.mustPause(() -> changed.complete(null)))
            return CompletableFuture.completedFuture(bytes);
        return changed.completeOnTimeout(null, PAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .thenComposeAsync(
                        again -> isSending() ? CompletableFuture.completedFuture(bytes) : whenReadable(bytes),
                        executor);
    }

    private boolean isSending() {
        return exchanges.stream().anyMatch(Exchange::isSending);
    }

    CompletionStage<Void> whenAuthenticated() {
        return authenticated;
    }

    /**
     * Delays an unauthenticated connection's bytes beyond the limit. That is not yet an error: clients send records
     * right after their credentials, which may still be being checked.
     */
    CompletionStage<ByteString> admit(ByteString bytes) {
        if (authenticated.isDone() || unansweredBytes.getAndAdd(bytes.size()) < settings.unauthenticatedBytesMax())
            return CompletableFuture.completedFuture(bytes);
        return authenticated
                .thenApply(done -> bytes)
                .orTimeout(settings.handshakeTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(late -> {
                    close("it sent more than " + settings.unauthenticatedBytesMax()
                            + " bytes without good credentials");
                    return ByteString.emptyByteString();
                });
    }

    /**
     * Resets the unauthenticated byte count once all requests are answered, so that health checks can reuse a
     * connection forever.
     */
    CompletionStage<HttpResponse> serve(
            HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        if (authenticated.isDone()) return handler.apply(request);
        unansweredRequests.incrementAndGet();
        return handler.apply(request).whenComplete((response, failure) -> {
            if (unansweredRequests.decrementAndGet() == 0) unansweredBytes.set(0);
        });
    }

    /**
     * Closes the connection at once and logs why. Returns an exception that Akka HTTP treats as an ordinary broken
     * connection.
     */
    StreamTcpException close(String why) {
        if (!closed.getAndSet(true)) LOG.info("closing the connection of {} to the gRPC port: {}", remote, why);
        StreamTcpException end = new StreamTcpException(why);
        plug.abort(end);
        return end;
    }

    /** Closes the connection at once and logs why. For a WebSocket whose client does not take its last messages. */
    public void abort(String why) {
        if (!hasEnded()) close(why);
    }

    /** Whether {@link #close} was called, so that further input must be dropped. */
    boolean isClosed() {
        return closed.get();
    }

    SharedKillSwitch plug() {
        return plug;
    }
}
