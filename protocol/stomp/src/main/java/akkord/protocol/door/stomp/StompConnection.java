package akkord.protocol.door.stomp;

import akkord.protocol.door.stomp.Sequencer.Step;
import akkord.protocol.door.stomp.destination.Declarations;
import akkord.protocol.door.stomp.destination.SessionHost;
import akkord.protocol.door.stomp.frame.Command;
import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.FrameDecoder;
import akkord.protocol.door.stomp.frame.FrameEncoder;
import akkord.protocol.door.stomp.frame.FrameWriter;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.door.stomp.frame.Version;
import akkord.protocol.door.stomp.subscription.SubscriptionContext;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.SteppedAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.KeepAlive;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.time.Stages;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One STOMP connection. It decodes a frame only when the {@link Sequencer} has room for it, and does not read the socket meanwhile.
 * Frames that arrived before the client closed its socket are still carried out. Event loop only.
 */
final class StompConnection extends ChannelInboundHandlerAdapter implements Sequencer.Results {

    private static final Logger LOG = LoggerFactory.getLogger(StompConnection.class);

    /** A client that does not read its receipts is not read above this. Unsent messages do not count: their ACKs must get through. */
    private static final long UNSENT_RECEIPT_BYTES_MAX = 64 << 10;

    private final DoorConnection connection;
    private final Channel channel;
    private final NodeServices services;
    private final StompSettings settings;
    private final String server;
    private final FrameDecoder decoder;
    private final Sequencer sequencer;
    private final SteppedAccount memory;
    private Version version = Version.V1_0;
    private @Nullable Session session;
    private @Nullable CompletableFuture<?> awaitedSender;
    /** The receipts of the current {@link #run}; null if it has none. */
    private @Nullable FrameWriter receipts;

    private long gatheredReceiptBytes;
    private long unsentReceiptBytes;
    /** Undecoded input that is counted in {@link #memory} because the connection has to wait. */
    private long parkedBytes;

    /** A SEND that waits for memory. */
    private @Nullable Frame postponed;

    private boolean isRunScheduled;
    private boolean hasDisconnected;
    private boolean hasEnded;

    StompConnection(DoorConnection connection, NodeServices services, StompSettings settings, String server) {
        this.connection = connection;
        this.channel = connection.channel();
        this.services = services;
        this.settings = settings;
        this.server = server;
        decoder = new FrameDecoder(settings.frames());
        sequencer = new Sequencer(settings.inFlightMax(), settings.inFlightBytesMax(), this, this::runAfter);
        memory = new SteppedAccount(NodeMemory.of(services.system()).open(Pool.DOOR_CONNECTIONS));
        connection.onStop(() ->
                fail(new StompException(Status.Code.UNAVAILABLE, "the node is stopping; connect to another node")));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!hasEnded) decoder.append(bytes);
        } finally {
            bytes.release();
        }
        run();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (session != null && channel.isWritable()) session.subscriptions().deliverSoon();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        run();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
        fail(fault);
    }

    /** Ends the connection with an ERROR frame, after the receipts of the frames in flight. */
    private void fail(Throwable failure) {
        sequencer.fail(null, failure);
        runSoon();
    }

    private void runAfter(CompletableFuture<?> stage) {
        stage.whenCompleteAsync((result, failure) -> run(), connection.executor());
    }

    private void runSoon() {
        if (isRunScheduled) return;
        isRunScheduled = true;
        connection.executor().execute(() -> {
            isRunScheduled = false;
            run();
        });
    }

    /** Does all work that is possible now. */
    private void run() {
        boolean needsInput = false;
        while (!hasEnded) {
            sequencer.advance();
            if (hasEnded || isSenderBusy()) break;
            if (sequencer.startNext()) continue;
            if (hasDisconnected || !sequencer.wantsSteps() || unsentReceiptBytes > UNSENT_RECEIPT_BYTES_MAX) break;
            needsInput = !decodeNext();
            if (needsInput || postponed != null) break;
        }
        if (hasEnded) return;
        writeReceipts();
        if (session != null) session.sender().flush();
        if (isSenderBusy()) needsInput = false;
        if (sequencer.isIdle() && (hasDisconnected || (needsInput && !channel.isActive()))) {
            end();
            return;
        }
        channel.flush();
        controlInput(needsInput);
    }

    private boolean isSenderBusy() {
        CompletableFuture<?> ready = session == null ? null : session.sender().ready();
        if (ready == null || ready.isDone()) return false;
        if (!ready.equals(awaitedSender)) runAfter(ready);
        awaitedSender = ready;
        return true;
    }

    /** While the connection waits, the reservation of its last large frame stays, since that frame may not be counted elsewhere yet. */
    private void controlInput(boolean needsInput) {
        if (needsInput) connection.expectFrame(decoder.expectedBytes());
        else if (postponed == null)
            connection.holdFrame(channel.isWritable() && unsentReceiptBytes <= UNSENT_RECEIPT_BYTES_MAX);
        connection.setPaused(this, !needsInput);
        long parked = connection.isPaused() ? decoder.bufferedBytes() : 0;
        // A closed socket has lost the reservation of its frame.
        if (postponed != null && !channel.isActive()) parked += postponed.heapBytes();
        if (!memory.setUnlessOverdrawn(memory.bytes() + parked - parkedBytes)) {
            onFailure(null, MemoryAccount.refusal());
            return;
        }
        parkedBytes = parked;
    }

    /** False if the next frame is incomplete. */
    private boolean decodeNext() {
        Frame frame = null;
        try {
            frame = postponed != null ? postponed : decoder.next();
            if (frame == null) return false;
            boolean isStoredNow = frame.command() == Command.SEND && frame.header(Transactions.HEADER) == null;
            postponed = isStoredNow && !connection.mayPublish(frame.heapBytes(), this::run) ? frame : null;
            if (postponed != null) return true;
            sequencer.add(session == null ? connect(frame) : session.steps(frame));
            hasDisconnected = frame.command() == Command.DISCONNECT;
        } catch (RuntimeException refused) {
            sequencer.fail(frame == null ? decoder.receipt() : frame.header("receipt"), refused);
        }
        return true;
    }

    private List<Step> connect(Frame frame) {
        Connect terms = Connect.of(frame, settings.heartBeatMin().toMillis());
        version = terms.version();
        return List.of(Step.barrier(frame.header("receipt"), () -> logIn(terms)));
    }

    private CompletionStage<?> logIn(Connect terms) {
        return services.logIn(
                        connection.security(),
                        new LoginRequest(connection.address(), connection.tls(), terms.credentials(), terms.clientId()))
                .thenComposeAsync(client -> openHost(client, terms), connection.executor());
    }

    private CompletionStage<?> openHost(Client client, Connect terms) {
        Connection.Facts facts = new Connection.Facts(
                "STOMP " + version.number(), connection.address().getHostAddress(), terms.clientId(), "", 0, 0);
        SessionHost host = new SessionHost(client, services, facts, this::fail, connection.executor());
        return host.choose(terms.host(), settings.isNodesName(terms.host()), settings.refusesUnknownHosts())
                .thenAcceptAsync(
                        queues -> {
                            if (hasEnded) host.close();
                            else connected(new Declarations(client, queues, host), terms);
                        },
                        connection.executor());
    }

    private void connected(Declarations declarations, Connect terms) {
        String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        SubscriptionContext context = new SubscriptionContext(
                services.system(),
                connection,
                version,
                id,
                declarations,
                services.sharedReader(),
                memory,
                settings.subscriptions(),
                this::fail);
        session = new Session(
                context,
                terms.user(declarations.client().caller()),
                services.metadata(),
                settings.transactionBytesMax());
        decoder.useVersion(version);
        connection.loggedIn();
        connection.list(
                new ClientLabel(
                        "STOMP " + version.number(),
                        declarations.client().caller(),
                        terms.clientId(),
                        "",
                        declarations.host().name()),
                session.subscriptions()::describe,
                reason -> fail(new StompException(Status.Code.UNAVAILABLE, reason)));
        channel.write(new FrameEncoder(Version.V1_0, "CONNECTED")
                .header("version", version.number())
                .header("session", id)
                .header("server", server)
                .header("heart-beat", terms.sendMillis() + "," + terms.receiveMillis())
                .withoutBody(channel.alloc()));
        if (terms.sendMillis() + terms.receiveMillis() == 0) return;
        KeepAlive.before(this, connection)
                .send(terms.sendMillis(), () -> channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {'\n'})))
                .expect(2L * terms.receiveMillis(), connection::isPausedByNode, () -> onSilent(terms));
    }

    /** Does not wait for the frames in flight, since one of them may wait for this client to read. */
    private void onSilent(Connect terms) {
        if (hasEnded) return;
        onFailure(
                null,
                new StompException(
                        Status.Code.DEADLINE_EXCEEDED,
                        "the client has sent no heart-beat for " + 2 * terms.receiveMillis() + " ms"));
    }

    @Override
    public void onReceipt(String receipt) {
        if (receipts == null) receipts = new FrameWriter(connection);
        int bytes = receipts.add(new FrameEncoder(version, "RECEIPT").header("receipt-id", receipt), ByteString.EMPTY);
        gatheredReceiptBytes += bytes;
        unsentReceiptBytes += bytes;
    }

    private void writeReceipts() {
        ChannelFuture write = receipts == null ? null : receipts.finish();
        if (write == null) return;
        long bytes = gatheredReceiptBytes;
        receipts = null;
        gatheredReceiptBytes = 0;
        write.addListener(sent -> {
            if (unsentReceiptBytes > UNSENT_RECEIPT_BYTES_MAX) runSoon();
            unsentReceiptBytes -= bytes;
        });
    }

    @Override
    public void onFailure(@Nullable String receipt, Throwable failure) {
        writeReceipts();
        Throwable cause = Stages.cause(failure);
        Status.Code code;
        if (cause instanceof StompException own) code = own.code();
        else {
            CallFailure call = CallFailure.of(cause);
            code = call.code();
            cause = call;
        }
        String message = String.valueOf(cause.getMessage()).replaceAll("\\p{Cntrl}", " ");
        LOG.debug("ending the STOMP connection of {}: {}", connection.address(), message);
        FrameEncoder error =
                new FrameEncoder(version, "ERROR").header("message", message).header("code", code.name());
        if (receipt != null) error.header("receipt-id", receipt);
        if (session == null) error.header("version", Version.ALL);
        channel.write(
                error.header("content-type", "text/plain").withBody(channel.alloc(), ByteString.copyFromUtf8(message)));
        end();
    }

    /** The flush comes first, so that messages with ack:auto that the socket takes now are acknowledged. */
    private void end() {
        hasEnded = true;
        connection.close();
        if (session != null) session.close();
        memory.close();
    }
}
