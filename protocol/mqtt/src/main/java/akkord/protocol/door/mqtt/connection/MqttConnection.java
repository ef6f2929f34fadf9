package akkord.protocol.door.mqtt.connection;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.cluster.SessionWatch;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.ClientPacket.ClientLimits;
import akkord.protocol.door.mqtt.packet.ClientPacket.Connect;
import akkord.protocol.door.mqtt.packet.PacketReader;
import akkord.protocol.door.mqtt.packet.PacketWriter;
import akkord.protocol.door.mqtt.packet.ProtocolViolation;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.door.mqtt.session.ClientLink;
import akkord.protocol.door.mqtt.session.Identity;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.session.Session;
import akkord.protocol.door.mqtt.session.StateLog;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.SessionLimit;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.StoredUserGroups;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.access.StoredGroups;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.time.SteadyTime;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects one {@link Session} to its socket. Packets are decoded only while the session wants them, and the socket is not read while
 * undecoded ones wait. Packets that arrived before the client closed the socket are still handled.
 */
public final class MqttConnection extends ChannelInboundHandlerAdapter
        implements ClientLink, StateLog, ConnectionLoop, Consumer<Owners> {

    /** The heap of a connection, with a few subscriptions or a small message. */
    public static final long FIXED_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(MqttConnection.class);

    /** A client that does not read may send so many more packets, whose responses then wait in memory. */
    private static final int PACKETS_WHILE_UNWRITABLE_MAX = 2048;

    /** So many bytes may follow CONNECT without pausing the socket until CONNACK, which takes two system calls. */
    private static final int EARLY_BYTES_MAX = 256;

    private static final Reason STOPPING =
            new Reason(ReasonCode.SERVER_SHUTTING_DOWN, "the node is stopping; connect again");

    /** The names in the list of clients, by version. Connections share these strings. */
    private static final List<String> PROTOCOLS =
            Stream.of(Version.values()).map(version -> "MQTT " + version.text()).toList();

    private final Broker broker;
    private final DoorConnection connection;
    private final PacketReader reader;
    private final Input input = new Input();
    private final Output output;

    private final long token = Admission.newToken();
    private String clientId = "";
    private @Nullable Session session;
    private @Nullable ConnectionMemory memory;
    private @Nullable SessionWatch watch;
    private @Nullable ClientAccess access;

    /** Null until CONNACK. */
    private @Nullable Future<?> timer;

    private long lastHeardMillis;
    private long reservedWillBytes;
    private int packetsWhileUnwritable;
    private boolean hasConnect;
    private boolean isRefused;
    private boolean isStopping;
    private boolean isReading;
    private boolean isInputThrottled;
    private boolean isOutputThrottled;
    private boolean hasLoggedRefusal;

    private MqttConnection(Broker broker, DoorConnection connection) {
        this.broker = broker;
        this.connection = connection;
        reader = new PacketReader(broker.settings().session().packets());
        output = new Output(connection, this, new PacedPayloads(broker, connection));
    }

    public static void serve(Broker broker, DoorConnection connection) {
        MqttConnection handler = new MqttConnection(broker, connection);
        connection.channel().pipeline().addLast(handler);
        connection.onStop(() -> handler.run(() -> handler.end(STOPPING)));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        lastHeardMillis = SteadyTime.millis();
        input.add((ByteBuf) message);
        run(() -> {});
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!connection.channel().isWritable()) return;
        packetsWhileUnwritable = 0;
        wake();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (timer != null) timer.cancel(false);
        packetsWhileUnwritable = 0;
        run(() -> {});
    }

    @Override
    public void execute(Runnable task) {
        connection.execute(() -> run(task));
    }

    @Override
    public void wake() {
        connection.execute(this::deliver);
    }

    /** Writes the messages without a further task. All subscribers of a message then use one buffer in turn. */
    private void deliver() {
        try {
            advance();
            readPackets();
        } catch (RuntimeException bug) {
            abort(bug);
        }
        output.flush();
    }

    @Override
    public void within(long delayMillis, Runnable task) {
        Instant now = Instant.now();
        long epochNanos = SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        long nanos = Shards.nanosUntilTurn(clientId, MILLISECONDS.toNanos(delayMillis), epochNanos);
        connection.channel().eventLoop().schedule(() -> run(task), nanos, NANOSECONDS);
    }

    @Override
    public void after(long delayMillis, Runnable task) {
        connection.channel().eventLoop().schedule(() -> run(task), delayMillis, MILLISECONDS);
    }

    @Override
    public PacedPayloads payloads() {
        return output.payloads();
    }

    @Override
    public long nowMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public void send(ServerPacket packet) {
        int bytes = output.send(packet);
        broker.metrics().packetsSent.increment();
        broker.metrics().bytesSent.add(bytes);
        if (packet instanceof ServerPacket.Publish) sent(bytes);
        else if (packet instanceof ServerPacket.ConnAck) {
            releaseWill();
            lastHeardMillis = SteadyTime.millis();
            scheduleCheck();
        } else if (packet instanceof ServerPacket.ConnRefused refused) {
            broker.metrics().refusals.increment();
            logEnd("refusing", refused.reason());
        } else if (packet instanceof ServerPacket.Disconnect disconnect) {
            broker.metrics().disconnects.increment();
            logEnd("disconnecting", disconnect.reason());
        }
    }

    /** Nothing is delivered under expired credentials; the next check ends the connection. */
    @Override
    public boolean isWritable() {
        return !isOutputThrottled && access != null && !access.hasExpired() && output.hasRoom();
    }

    @Override
    public void close() {
        output.flush();
        connection.close();
    }

    /** Only a connection's first refusal is logged, so that a client cannot flood the log. */
    @Override
    public void log(Reason reason) {
        broker.metrics().refusals.increment();
        if (!hasLoggedRefusal) LOG.info("refusing a request of {}: {}", who(), reason.text());
        hasLoggedRefusal = true;
    }

    @Override
    public void write(List<StateChange> changes, Runnable onFailure) {
        broker.state().write(Objects.requireNonNull(watch).shard(), changes, outcome -> {
            if (!(outcome instanceof Outcome.Written)) execute(onFailure);
        });
    }

    @Override
    public boolean isAlive(MqttNode node) {
        return broker.nodes().isServing(node);
    }

    @Override
    public void release() {
        releaseWill();
        memory().close();
        broker.release(token, Objects.requireNonNull(watch));
    }

    private void releaseWill() {
        broker.sessionLimit().release(reservedWillBytes);
        reservedWillBytes = 0;
    }

    /** Passes a change of the client id to the session. Any thread. */
    @Override
    public void accept(Owners owners) {
        execute(() -> Objects.requireNonNull(session).onOwners(owners));
    }

    @Override
    public void advance() {
        if (session != null) session.advance();
    }

    /** Runs a task, and then handles the packets that the session has room for. A bug ends only this connection. */
    @Override
    public void run(Runnable task) {
        try {
            task.run();
            if (!isReading) readPackets();
        } catch (RuntimeException bug) {
            abort(bug);
        }
        output.flushSoon();
    }

    /** @param cause a bug, or the lack of memory for the partitions of a subscriber */
    private void abort(RuntimeException cause) {
        if (session != null
                && cause instanceof RefusedException refused
                && refused.refusal().code() == ErrorCode.POLICY_VIOLATION) {
            session.abort(
                    new Reason(ReasonCode.QUOTA_EXCEEDED, refused.refusal().message()));
            return;
        }
        LOG.error("closing the connection of {} after an internal error", who(), cause);
        isRefused = true;
        input.clear();
        if (session != null) session.abort();
        connection.channel().close();
    }

    private void readPackets() {
        isReading = true;
        boolean isStarved;
        try {
            isStarved = !input.bytes().isReadable() || decode();
        } catch (ProtocolViolation violation) {
            isStarved = true;
            end(violation.reason());
        } finally {
            isReading = false;
        }
        boolean isOver = isRefused || (session != null && session.isEnding());
        if (isOver) input.clear();
        input.keepRest();
        long frameBytes = isStarved && input.bytes().isReadable() ? reader.incompleteBytes() : 0;
        connection.expectFrame(frameBytes);
        boolean isEarly = timer == null && input.bytes().readableBytes() <= EARLY_BYTES_MAX;
        connection.setPaused(this, !isStarved && !isOver && !isEarly);
        if (!connection.channel().isOpen() && isStarved && !isOver) end(null);
        // A large incomplete packet is counted as a frame.
        countMemory(frameBytes > FIXED_BYTES ? 0 : input.bytes().readableBytes());
    }

    /** Returns whether all complete packets were taken. */
    private boolean decode() {
        long nowMillis = nowMillis();
        boolean isStarved = false;
        while (!isStarved && wantsPackets()) {
            int before = input.bytes().readerIndex();
            ClientPacket packet = reader.read(input.bytes(), nowMillis);
            if (packet != null) handle(packet, input.bytes().readerIndex() - before);
            isStarved = packet == null || !input.bytes().isReadable();
            if (session != null && (isStarved || !session.wantsPackets())) session.advance();
        }
        if (session != null && !isStarved) session.advance();
        return isStarved;
    }

    private boolean wantsPackets() {
        if (isRefused) return false;
        if (session == null) return !hasConnect;
        return session.wantsPackets()
                && !isInputThrottled
                && packetsWhileUnwritable < PACKETS_WHILE_UNWRITABLE_MAX
                && !(memory != null && memory.isShort() && session.unwrittenBytes() > 0);
    }

    private void handle(ClientPacket packet, int bytes) {
        broker.metrics().packetsReceived.increment();
        broker.metrics().bytesReceived.add(bytes);
        if (packet instanceof Connect connect) logIn(connect);
        if (session == null || access == null) return;
        if (access.hasExpired()) {
            session.endWithLogin(ClientAccess.EXPIRED);
            return;
        }
        if (connection.channel().isOpen() && !connection.channel().isWritable()) packetsWhileUnwritable++;
        session.onPacket(packet);
        if (!(packet instanceof ClientPacket.Publish)) return;
        if (bytes > FIXED_BYTES) memory().addLargeMessage(bytes);
        broker.metrics().received.increment();
        long pauseNanos = access.use(QuotaKind.PRODUCER_BYTE_RATE, bytes);
        isInputThrottled = pauseNanos > 0;
        if (isInputThrottled) after(NANOSECONDS.toMillis(pauseNanos), () -> isInputThrottled = false);
    }

    private void sent(int bytes) {
        broker.metrics().sent.increment();
        long pauseNanos = access == null ? 0 : access.use(QuotaKind.CONSUMER_BYTE_RATE, bytes);
        if (pauseNanos == 0 || isOutputThrottled) return;
        isOutputThrottled = true;
        after(NANOSECONDS.toMillis(pauseNanos), () -> {
            isOutputThrottled = false;
            wake();
        });
    }

    private void countMemory(long undecodedBytes) {
        if (session == null) return;
        long bytes = undecodedBytes + session.unwrittenBytes() + session.keptBytes();
        if (memory == null && bytes <= ConnectionMemory.UNCOUNTED_BYTES) return;

        memory().keepLargeMessages(session.unwrittenBytes());
        if (!memory().set(bytes)) session.end(new Reason(ReasonCode.SERVER_BUSY, MemoryAccount.EXHAUSTED));
    }

    private ConnectionMemory memory() {
        if (memory == null) memory = new ConnectionMemory(broker.memory());
        return memory;
    }

    private void logIn(Connect connect) {
        hasConnect = true;
        output.use(PacketWriter.of(connect.version(), connect.limits()));
        clientId = Admission.clientId(connect);
        Reason refusal = Admission.refusalOfClientId(broker, connect);
        if (refusal != null) {
            end(refusal);
            return;
        }
        LoginRequest request = new LoginRequest(
                connection.address(), connection.tls(), Admission.credentials(connect.secret()), clientId);
        broker.services()
                .logIn(connection.security(), request)
                .whenComplete((client, failure) -> execute(() -> {
                    if (failure == null) awaitState(connect, client.login());
                    else end(Admission.refusalOfLogin(connect, failure));
                }));
    }

    private void awaitState(Connect connect, Login login) {
        connection.loggedIn();
        CompletableFuture<Void> ready = broker.ready().toCompletableFuture();
        if (ready.isDone() && !ready.isCompletedExceptionally()) awaitSession(connect, login);
        else whenDone(ready, () -> awaitSession(connect, login), () -> {});
    }

    private void awaitSession(Connect connect, Login login) {
        SessionWatch own = broker.watches().acquire(clientId);
        watch = own;
        // The sync gives the connection all routes and rules that were set before its CONNECT.
        whenDone(
                own.loaded().thenCombine(broker.state().sync(), (loaded, synced) -> own),
                () -> open(connect, login, own),
                () -> {
                    if (session == null) broker.release(token, own);
                });
    }

    /** Runs the next step of CONNECT on the event loop, or refuses the connection. Then runs {@code always}. */
    private void whenDone(CompletionStage<?> step, Runnable next, Runnable always) {
        CompletableFuture<?> own = step.toCompletableFuture().copy();
        Future<?> timeout = own.isDone()
                ? null
                : connection
                        .channel()
                        .eventLoop()
                        .schedule(
                                () -> own.completeExceptionally(new TimeoutException()),
                                broker.settings().stateTimeout().toMillis(),
                                MILLISECONDS);
        own.whenComplete((done, failure) -> connection.execute(() -> {
            if (timeout != null) timeout.cancel(false);
            run(failure == null ? next : () -> end(Admission.unavailable(failure)));
            always.run();
        }));
    }

    private void open(Connect connect, Login login, SessionWatch own) {
        if (isRefused) return;
        Identity identity = new Identity(
                clientId,
                token,
                broker.nodes().self(),
                login.caller().principal(),
                connection.address().getHostAddress(),
                connect.will() == null
                        ? StoredUserGroups.getDefaultInstance()
                        : StoredGroups.of(login.caller().groups()));
        ClientAccess rights = new ClientAccess(broker, login, clientId);
        ClientPublishing publishing = new ClientPublishing(broker, rights, this, own, token);
        Reason refusal = Admission.refusalOfSession(broker, identity, own.owners());
        if (refusal == null && connect.will() != null)
            refusal = publishing.refusal(connect.will().message());
        if (refusal == null)
            refusal = broker.sessionLimit().reserve(connect, own.owners().current());
        if (refusal != null) {
            end(refusal);
            return;
        }
        reservedWillBytes = SessionLimit.largeWillBytes(connect);
        int window = Math.min(
                broker.settings().session().inFlightMax(), connect.limits().receiveMaximum());
        Session opened = new Session(
                connect,
                identity,
                broker.settings().session(),
                this,
                this,
                publishing,
                new ClientSubscribing(broker, rights, this, window));
        access = rights;
        session = opened;
        broker.watches().listen(own, token, this);
        connection.list(
                new ClientLabel(PROTOCOLS.get(connect.version().ordinal()), login.caller(), clientId, "", ""),
                opened::describe,
                reason -> run(() -> end(new Reason(ReasonCode.ADMINISTRATIVE_ACTION, reason))));
        opened.start();
    }

    @Override
    public void endAsTooSlow() {
        execute(() -> abort(new RefusedException(Subscriber.TOO_SLOW)));
    }

    /** @param reason null if the client has closed the connection */
    private void end(@Nullable Reason reason) {
        isStopping = reason != null && reason.code() == ReasonCode.SERVER_SHUTTING_DOWN;
        if (session != null) session.end(reason);
        if (session != null || isRefused) return;
        isRefused = true;
        if (reason == null) return;
        Version version = reader.version();
        if (!hasConnect && version != null) output.use(new PacketWriter(version, ClientLimits.DEFAULT));
        send(new ServerPacket.ConnRefused(
                isStopping ? new Reason(ReasonCode.SERVER_UNAVAILABLE, reason.text()) : reason));
        close();
    }

    private void scheduleCheck() {
        if (session == null || !connection.channel().isOpen()) return;
        long delayMillis = broker.settings().idleCheckpointInterval().toMillis();
        if (session.keepAliveSeconds() > 0) delayMillis = Math.min(delayMillis, silenceLeftMillis(session));
        timer = connection.channel().eventLoop().schedule(() -> run(this::check), delayMillis, MILLISECONDS);
    }

    /** While the node does not read, silence is not the client's fault, unless the client does not read either. */
    private void check() {
        if (session == null || access == null) return;
        if (connection.isPaused() && packetsWhileUnwritable < PACKETS_WHILE_UNWRITABLE_MAX)
            lastHeardMillis = SteadyTime.millis();
        if (access.hasExpired()) session.endWithLogin(ClientAccess.EXPIRED);
        else if (session.keepAliveSeconds() > 0 && silenceLeftMillis(session) <= 0)
            session.end(new Reason(
                    ReasonCode.KEEP_ALIVE_TIMEOUT,
                    "the client has sent nothing for one and a half times its keep-alive of "
                            + session.keepAliveSeconds() + " s"));
        else {
            session.checkpointIfMoved();
            scheduleCheck();
        }
    }

    private long silenceLeftMillis(Session own) {
        return lastHeardMillis + 1500L * own.keepAliveSeconds() - SteadyTime.millis();
    }

    private void logEnd(String action, Reason reason) {
        if (isStopping) LOG.debug("{} {}: {}", action, who(), reason.text());
        else LOG.info("{} {}: {}", action, who(), reason.text());
    }

    private String who() {
        return "the MQTT client " + (clientId.isEmpty() ? "" : Reason.quoted(clientId) + " ") + "at "
                + connection.address().getHostAddress();
    }
}
