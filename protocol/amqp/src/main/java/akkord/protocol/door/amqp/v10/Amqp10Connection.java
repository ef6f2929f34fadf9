package akkord.protocol.door.amqp.v10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.codec.Codec;
import akkord.protocol.door.amqp.v10.codec.Frame;
import akkord.protocol.door.amqp.v10.codec.FrameReader;
import akkord.protocol.door.amqp.v10.link.ConnectionMemory;
import akkord.protocol.door.amqp.v10.link.EventLoop;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.net.KeepAlive;
import akkord.protocol.net.PacedWrites;
import akkord.protocol.services.access.Login;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of an AMQP 1.0 connection. It passes one frame at a time to the {@link Handshake} and then to the {@link OpenConnection},
 * and stops reading while a frame's work must finish first or memory is short. Frames that arrived before the client closed its socket
 * are still carried out. Event loop only.
 */
final class Amqp10Connection extends ChannelInboundHandlerAdapter implements EventLoop {

    /** A link with a selector may examine hundreds of messages and write none, so a full socket alone does not end a task. */
    private static final int WRITERS_PER_TASK_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Amqp10Connection.class);

    /** Deliveries stop at the socket's high-water mark. A client that leaves this much more unread is not read either. */
    private static final long UNSENT_ANSWER_BYTES_MAX = 256 << 10;

    private static final long HEARTBEAT_GAP_MILLIS_MIN = 200;

    /** A connection that the node ends waits this long for its commits. It covers the failover of a coordinator. */
    private static final Duration COMMITS_WITHIN = Duration.ofSeconds(30);

    private final Amqp10 node;
    private final DoorConnection connection;
    private final Channel channel;
    private final FrameReader input;
    private final Handshake handshake;
    private final ConnectionMemory memory;
    private final Set<Runnable> writers = new LinkedHashSet<>(2);
    private @Nullable OpenConnection open;

    /** A transfer that waits for memory. */
    private @Nullable Frame postponed;

    /** Set during {@link #writePaced}. */
    private @Nullable Consumer<ProtonBuffer> pacedOutput;

    private int pauses;
    private long parkedBytes;
    private boolean isRunScheduled;
    private boolean awaitsBudget;
    private boolean awaitsCommits;
    private boolean hasEnded;

    Amqp10Connection(Amqp10 node, DoorConnection connection) {
        this.node = node;
        this.connection = connection;
        channel = connection.channel();
        input = new FrameReader(node.settings.frameBytesMax());
        handshake = new Handshake(node, connection, this, this::onLoggedIn);

        memory = ConnectionMemory.open(
                node.memory,
                node.settings.links().messageBytesMax(),
                () -> execute(() -> fail(MemoryAccount.refusal())));
        connection.onStop(() -> execute(this::stop));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!hasEnded) input.append(ByteString.copyFrom(bytes.nioBuffer()));
        } finally {
            bytes.release();
        }
        run();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) runSoon();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        run();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
        fail(fault);
    }

    private void onLoggedIn(Login login) {
        open = new OpenConnection(node, login, String.valueOf(connection.remote()), this, memory, this::write);
        open.opened().thenAccept(clientTimeoutMillis -> {
            connection.loggedIn();
            Objects.requireNonNull(open).listOn(connection);
            keepAlive(clientTimeoutMillis);
        });
        open.closed().thenRun(this::end);
    }

    private void keepAlive(long clientTimeoutMillis) {
        long ownMillis = node.settings.idleTimeout().toMillis();
        long gapMillis = Math.max(HEARTBEAT_GAP_MILLIS_MIN, Math.min(clientTimeoutMillis, ownMillis) / 2);
        String silent = "the client has sent no frame for " + ownMillis + " ms (akkord.amqp-1-0.idle-timeout)";
        KeepAlive.before(this, connection)
                .send(clientTimeoutMillis > 0 ? gapMillis : 0, () -> {
                    write(Codec.buffer(Frame.EMPTY.bytes()));
                    channel.flush();
                })
                .expect(ownMillis, connection::isPaused, () -> fail(AmqpException.limit(silent)));
    }

    private void write(ProtonBuffer frame) {
        if (hasEnded) return;
        if (pacedOutput != null) pacedOutput.accept(frame);
        else write(frame, frame.getReadableBytes());
    }

    @Override
    public PacedWrites paced() {
        return connection.paced();
    }

    /** The engine reads a frame's payload just before it puts the frame out, and the payload ends the frame. */
    @Override
    public void writePaced(ProtonBuffer payload, PacedWrites.Source source, Runnable transfer) {
        AtomicInteger framed = new AtomicInteger(payload.getReadOffset());
        pacedOutput = frame -> {
            int to = payload.getReadOffset();
            int from = framed.getAndSet(to);
            write(frame, frame.getReadableBytes() - (to - from));
            if (to > from) paced().write(source, from, to);
        };
        try {
            transfer.run();
        } finally {
            pacedOutput = null;
        }
    }

    private void write(ProtonBuffer frame, int size) {
        ByteBuf bytes = channel.alloc().ioBuffer(size);
        frame.copyInto(frame.getReadOffset(), bytes.nioBuffer(0, size), 0, size);
        channel.write(bytes.writerIndex(size));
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
        guarded(() -> {
            boolean needsInput = false;
            while (!hasEnded && !needsInput && mayRead()) {
                needsInput = !readNext();
                if (postponed != null) break;
            }
            if (hasEnded) return;
            if (needsInput && !channel.isActive()) {
                end();
                return;
            }
            deliver();
            channel.flush();
            controlInput(needsInput);
        });
    }

    private boolean mayRead() {
        return pauses == 0
                && memory.publishing().bytes() < node.settings.inFlightBytesMax()
                && (!channel.isActive()
                        || channel.bytesBeforeWritable()
                                < channel.config().getWriteBufferHighWaterMark() + UNSENT_ANSWER_BYTES_MAX);
    }

    /** False if the next frame is incomplete. */
    private boolean readNext() {
        if (open == null) return handshake.readNext(input);
        Frame frame = postponed != null ? postponed : input.nextFrame(Frame.AMQP);
        if (frame == null) return false;
        if (frame.isTransfer()
                && !connection.mayPublish(
                        memory.receiving().bytes() + frame.bytes().size(), this::run)) postponed = frame;
        else {
            postponed = null;
            if (!frame.isEmpty()) open.onFrame(frame);
        }
        return true;
    }

    private void controlInput(boolean needsInput) {
        if (needsInput)
            connection.expectFrame(
                    Math.max(input.expectedBytes(), memory.receiving().reservation()));
        else if (postponed == null) connection.holdFrame(channel.isWritable());
        connection.setPaused(this, !needsInput);
        memory.receiving().setPausedByNode(connection.isPausedByNode());
        memory.state().release(parkedBytes);
        parkedBytes = needsInput ? 0 : input.bufferedBytes();
        memory.state().addOrRefuse(parkedBytes);
    }

    /** Gives each waiting link one turn. A link that has more to write asks again, and then stands behind the others. */
    private void deliver() {
        if (writers.isEmpty() || awaitsBudget || !channel.isWritable()) return;
        awaitsBudget = true;
        connection.deliverWithinBudget(() -> guarded(() -> {
            awaitsBudget = false;
            if (writers.size() > WRITERS_PER_TASK_MAX && isWritable()) runSoon();
            for (Runnable writer : writers.stream().limit(WRITERS_PER_TASK_MAX).toList()) {
                if (!isWritable()) break;
                writers.remove(writer);
                writer.run();
            }
            channel.flush();
        }));
    }

    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    @Override
    public void execute(Runnable task) {
        connection.executor().execute(() -> {
            guarded(task);
            runSoon();
        });
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        Runnable unlessEnded = () -> {
            if (!hasEnded) guarded(task);
            runSoon();
        };
        return channel.eventLoop().schedule(unlessEnded, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void pauseUntil(CompletionStage<?> stage) {
        pauses++;
        then(stage, (result, failure) -> pauses--);
    }

    @Override
    public void whenWritable(Runnable write) {
        writers.add(write);
        runSoon();
    }

    @Override
    public boolean isWritable() {
        return !hasEnded && !awaitsCommits && channel.isWritable();
    }

    @Override
    public boolean isOpen() {
        return !hasEnded;
    }

    /** Lets the messages and commits in progress finish, so that the client need not repeat them. */
    private void stop() {
        AmqpException stopping =
                new AmqpException(ConnectionError.CONNECTION_FORCED, "the node is stopping; connect to another node");
        if (open == null) fail(stopping);
        else pauseUntil(then(open.finishLinks(), (finished, failure) -> fail(stopping)));
        // At its timeout the listener would close the socket without a word about those commits.
        schedule(node.drainTimeout.multipliedBy(4).dividedBy(5), () -> close(stopping));
    }

    /** Unless the client is at fault, its commits get their answers first, since it cannot ask for their outcome later. */
    @Override
    public void fail(Throwable failure) {
        if (hasEnded) return;
        AmqpException error = AmqpException.of(failure);
        CompletableFuture<Void> answered =
                open != null && error.closesConnection() ? open.commitsAnswered() : completedFuture(null);
        if (answered.isDone()) close(error);
        else if (!awaitsCommits) {
            awaitsCommits = true;
            pauseUntil(then(
                    answered.completeOnTimeout(null, COMMITS_WITHIN.toMillis(), TimeUnit.MILLISECONDS),
                    (done, never) -> close(error)));
        }
    }

    private void close(AmqpException error) {
        if (hasEnded) return;
        LOG.debug("closing the AMQP 1.0 connection of {}: {}", connection.address(), error.getMessage());
        try {
            if (open != null) open.sendClose(error);
        } finally {
            end();
        }
    }

    /** The links end in a task of their own, because one of them may be the caller. */
    private void end() {
        if (hasEnded) return;
        hasEnded = true;
        writers.clear();
        connection.close();
        execute(() -> {
            CompletionStage<?> released = open == null ? completedFuture(null) : open.release();
            released.whenComplete((done, failure) -> memory.close());
        });
    }
}
