package akkord.protocol.door.amqp.v091;

import static akkord.protocol.door.amqp.v091.frame.ReplyCode.COMMAND_INVALID;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.CONNECTION_FORCED;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.INTERNAL_ERROR;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.RESOURCE_ERROR;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.protocol.door.amqp.v091.channel.Channels;
import akkord.protocol.door.amqp.v091.channel.Failures;
import akkord.protocol.door.amqp.v091.channel.Output;
import akkord.protocol.door.amqp.v091.channel.PublishWindow;
import akkord.protocol.door.amqp.v091.channel.Session;
import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.Command;
import akkord.protocol.door.amqp.v091.frame.CommandDecoder;
import akkord.protocol.door.amqp.v091.frame.Method;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.SteppedAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.KeepAlive;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.exchange.Alarm;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of AMQP 0-9-1. It decodes commands only while its channels have room for them, and does not read the socket
 * meanwhile. However the connection ends, the commands that were decoded are carried out first, and its unacknowledged messages are
 * requeued before the last frame. Event loop only, except for the methods of {@link Connection}.
 */
final class AmqpConnection extends ChannelInboundHandlerAdapter implements Connection {

    private static final Logger LOG = LoggerFactory.getLogger(AmqpConnection.class);
    private static final String PROTOCOL = "AMQP 0-9-1";

    /** The memory budget has no callback for a caller that reserves nothing. */
    private static final long MEMORY_POLL_MILLIS = 10;

    private final DoorConnection connection;
    private final Channel socket;
    private final AmqpSettings settings;
    private final CommandDecoder decoder;
    private final Output output;
    private final Handshake handshake;
    private final PublishWindow window;
    private final MemoryBudget budget;
    private final SteppedAccount memory;
    private final String peer;
    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private int unreadHeaderBytes = Long.BYTES;
    private @Nullable VirtualHost host;
    private @Nullable Channels channels;
    private Handshake.@Nullable Tuning tuned;
    /** Writes the connection's last frame. Set once the connection is ending. */
    private @Nullable Runnable farewell;

    private @Nullable Alarm alarm;
    private boolean hasAnnouncedBlock;
    private boolean awaitsHandshake;
    private boolean awaitsDeliveryTurn;
    private boolean isRunScheduled;
    private boolean isPollScheduled;
    private boolean hasEnded;
    private volatile int channelCount;
    private volatile int consumerCount;

    AmqpConnection(
            DoorConnection connection, AmqpSettings settings, MemoryBudget budget, Function<Output, Handshake> start) {
        this.connection = connection;
        this.settings = settings;
        this.budget = budget;
        socket = connection.channel();
        decoder = new CommandDecoder(settings.frames());
        output = new Output(socket, this::runSoon);
        handshake = start.apply(output);
        window = new PublishWindow(budget, settings.inFlightBytesMax());
        memory = new SteppedAccount(budget.open(Pool.DOOR_CONNECTIONS));
        peer = connection.address().getHostAddress() + ":" + connection.remote().getPort();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        connection.onStop(() -> forceClose("the node is stopping; connect to another node"));
        handshake.start();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int headerBytes = Math.min(unreadHeaderBytes, bytes.readableBytes());
        unreadHeaderBytes -= headerBytes;
        if (farewell != null) bytes.release();
        else input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(socket.alloc(), input, bytes.skipBytes(headerBytes));
        run();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (socket.isWritable()) runSoon();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        runSoon();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
        fail(Failures.of(fault), MethodId.NONE);
    }

    @Override
    public Facts facts() {
        ClientProperties client = handshake.properties();
        return new Facts(PROTOCOL, peer, client.name(), client.product(), channelCount, consumerCount);
    }

    @Override
    public void setAlarm(@Nullable Alarm next) {
        connection.execute(() -> {
            alarm = next;
            window.setBlocked(next == Alarm.DISK);
            run();
        });
    }

    @Override
    public void forceClose(String reason) {
        connection.executor().execute(() -> fail(CONNECTION_FORCED.because(reason), MethodId.NONE));
    }

    private void describe(ClientReport report) {
        if (channels == null || tuned == null) return;
        report.property("heartbeat", tuned.heartbeatSeconds());
        report.property("channel_max", tuned.channelMax());
        report.property("frame_max", tuned.frameBytesMax());
        if (alarm != null) report.blocked();
        channels.describe(report);
    }

    private void fail(AmqpException error, MethodId cause) {
        if (farewell != null) return;
        LOG.debug("closing the AMQP connection of {}: {}", peer, error.getMessage());
        endWith(() -> {
            if (handshake.mayReport(error)) output.close(0, error, cause);
        });
    }

    private void endWith(Runnable lastFrame) {
        if (farewell == null) farewell = lastFrame;
        runSoon();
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
        if (hasEnded) return;
        try {
            boolean needsInput = work();
            if (farewell == null && !socket.isActive() && (needsInput || alarm == Alarm.DISK)) farewell = () -> {};
            if (farewell != null && isFinished()) end(farewell);
            else pause(needsInput);
        } catch (RuntimeException | OutOfMemoryError fault) {
            LOG.error("the AMQP connection of {} has failed", peer, fault);
            end(() -> output.close(0, INTERNAL_ERROR.because("the node has failed; see its log"), MethodId.NONE));
        }
    }

    /** True if everything that has arrived is decoded. */
    private boolean work() {
        boolean needsInput = false;
        while (true) {
            if (channels != null) channels.advance();
            if (needsInput || !wantsCommands()) break;
            while (!needsInput && wantsCommands()) needsInput = !decodeNext();
        }
        deliverIfPossible();
        return needsInput;
    }

    private boolean wantsCommands() {
        return farewell == null
                && !awaitsHandshake
                && !output.isCongested()
                && (channels == null || channels.wantsCommands());
    }

    /** False if the next command is incomplete. */
    private boolean decodeNext() {
        Command command = null;
        try {
            command = decoder.next(input);
            if (command == null) return false;
            dispatch(command);
        } catch (RuntimeException refused) {
            fail(Failures.of(refused), command == null ? MethodId.NONE : command.id());
        }
        return true;
    }

    private void dispatch(Command command) {
        if (command.channel() == 0 && command.id() == MethodId.CONNECTION_CLOSE)
            endWith(() -> output.method(0, MethodId.CONNECTION_CLOSE_OK, Output.NO_FIELDS));
        else if (channels == null) shakeHands(command);
        else if (command.channel() != 0) channels.accept(command);
        else if (command.method() instanceof Method.UpdateSecret update)
            await(command.id(), handshake.logInAgain(update).thenAcceptAsync(this::renewLogin, connection.executor()));
        else throw COMMAND_INVALID.because(command.id() + " is not allowed on channel 0 of an open connection");
    }

    private void renewLogin(Login renewed) {
        Objects.requireNonNull(host).renewLogin(renewed);
        output.method(0, MethodId.CONNECTION_UPDATE_SECRET_OK, Output.NO_FIELDS);
    }

    private void shakeHands(Command command) {
        handshake.requireExpected(command);
        if (command.method() instanceof Method.StartOk start) await(command.id(), handshake.logIn(start));
        else if (command.method() instanceof Method.TuneOk wanted) tune(handshake.tune(wanted));
        else if (command.method() instanceof Method.Open open)
            await(command.id(), handshake.open(open, this).thenAcceptAsync(this::opened, connection.executor()));
    }

    private void await(MethodId id, CompletionStage<?> step) {
        awaitsHandshake = true;
        step.whenCompleteAsync(
                (done, failure) -> {
                    awaitsHandshake = false;
                    if (failure != null) fail(Failures.of(failure), id);
                    run();
                },
                connection.executor());
    }

    private void tune(Handshake.Tuning tuning) {
        tuned = tuning;
        decoder.tune(tuning.frameBytesMax(), tuning.channelMax());
        output.tune(tuning.frameBytesMax());
        long seconds = tuning.heartbeatSeconds();
        if (seconds == 0) return;
        KeepAlive.before(this, connection)
                .send(1000 * seconds, () -> {
                    // amqplib fails on a heartbeat before connection.open-ok, which a failover can delay
                    if (channels == null) return;
                    output.heartbeat();
                    output.flush();
                })
                .expect(
                        2000 * seconds,
                        connection::isPausedByNode,
                        () -> connection.abort("it has sent no heartbeat for " + 2 * seconds + " s"));
    }

    private void opened(VirtualHost opened) {
        host = opened;
        Session session = new Session(
                opened,
                output,
                window,
                connection.executor(),
                handshake.user(),
                handshake.properties().wantsCancel(),
                handshake.properties().changesPrefetch(),
                settings.frames().bodyBytesMax(),
                settings.consumersMax());
        channels = new Channels(session, budget, this::runSoon, this::fail);
        decoder.acceptContent();
        connection.loggedIn();
        ClientProperties client = handshake.properties();
        connection.list(
                new ClientLabel(PROTOCOL, handshake.caller(), client.name(), client.product(), opened.name()),
                this::describe,
                this::forceClose);
        output.method(0, MethodId.CONNECTION_OPEN_OK, fields -> fields.shortString(""));
    }

    private void deliverIfPossible() {
        Channels open = channels;
        if (open == null || farewell != null || awaitsDeliveryTurn || !open.hasDeliveries() || !output.isWritable())
            return;
        awaitsDeliveryTurn = true;
        connection.deliverWithinBudget(() -> {
            awaitsDeliveryTurn = false;
            if (farewell != null) return;
            try {
                open.deliver();
                output.flush();
            } catch (RuntimeException | OutOfMemoryError fault) {
                fail(Failures.of(fault), MethodId.BASIC_DELIVER);
            }
            runSoon();
        });
    }

    /** Publishes that wait for disk space are dropped, since that may take any time. */
    private boolean isFinished() {
        if (awaitsHandshake) return false;
        if (channels == null) return true;
        if (alarm == Alarm.DISK) channels.abandonWaiting();
        return channels.finish();
    }

    /** Sends the output, and arranges for the next run. */
    private void pause(boolean needsInput) {
        announceBlock();
        output.flush();
        window.count();
        // While the connection waits, the reservation of its last large message stays.
        if (needsInput) connection.expectFrame(decoder.expectedBytes());
        long reservedBytes = needsInput ? 0 : connection.holdFrame(output.isWritable());
        connection.setPaused(this, !needsInput);
        if (input.isReadable()) compactInput();
        else releaseInput();
        count(input.capacity()
                + (channels == null ? 0 : channels.heapBytes() - Math.min(reservedBytes, channels.backlogBytes())));
        if (channels == null) return;
        channelCount = channels.size();
        consumerCount = channels.consumers();
        if (channels.waitsToPublish() && alarm != Alarm.DISK && window.isEmpty()) pollMemory();
    }

    /** As in RabbitMQ, only a connection that publishes is told. */
    private void announceBlock() {
        String reason = alarm == null ? null : alarm.reason();
        if (channels == null || !handshake.properties().wantsBlocked()) return;
        if (reason != null && !hasAnnouncedBlock && (channels.waitsToPublish() || !window.isEmpty())) {
            hasAnnouncedBlock = true;
            output.method(0, MethodId.CONNECTION_BLOCKED, fields -> fields.shortString(reason));
        } else if (reason == null && hasAnnouncedBlock) {
            hasAnnouncedBlock = false;
            output.method(0, MethodId.CONNECTION_UNBLOCKED, Output.NO_FIELDS);
        }
    }

    private void pollMemory() {
        if (isPollScheduled) return;
        isPollScheduled = true;
        socket.eventLoop()
                .schedule(
                        () -> {
                            isPollScheduled = false;
                            run();
                        },
                        MEMORY_POLL_MILLIS,
                        MILLISECONDS);
    }

    private void count(long heldBytes) {
        if (memory.setUnlessOverdrawn(heldBytes)) return;
        fail(RESOURCE_ERROR.because(MemoryAccount.EXHAUSTED), MethodId.NONE);
        if (channels != null) channels.abandonWaiting();
        releaseInput();
    }

    /** A connection that waits must not keep the buffer of its last large frame. A TLS handler may share the buffer. */
    private void compactInput() {
        if (connection.isPaused() && input.readableBytes() < input.capacity() / 4) {
            ByteBuf rest = input.copy();
            input.release();
            input = rest;
        } else if (input.refCnt() == 1) input.discardSomeReadBytes();
    }

    private void releaseInput() {
        input.release();
        input = Unpooled.EMPTY_BUFFER;
    }

    private void end(Runnable lastFrame) {
        hasEnded = true;
        farewell = lastFrame;
        if (host != null) host.close();
        releaseInput();
        window.close();
        memory.close();
        lastFrame.run();
        output.flush();
        connection.close();
    }
}
