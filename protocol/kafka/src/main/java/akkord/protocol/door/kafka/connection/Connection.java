package akkord.protocol.door.kafka.connection;

import akkord.protocol.door.kafka.connection.Call.Outcome;
import akkord.protocol.door.kafka.login.Login;
import akkord.protocol.net.Mute;
import akkord.protocol.roster.RosterEntry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection. Handles requests concurrently and sends the responses in request order. Stops reading while
 * too much is in flight or unsent, so that a client that does not read costs a bounded amount. Event loop only, except
 * {@link #ended} and {@link #sweep}.
 */
final class Connection extends ChannelInboundHandlerAdapter implements FrameReader.Frames {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** How long a client may take to close after the reply in its foreign protocol. */
    private static final long LINGER_MILLIS = 1000;

    private final ConnectionSettings settings;
    private final Services services;
    private final Liveness liveness;
    private final Mute mute;
    private final FrameReader frames;
    private final Channel channel;
    private final Login login;
    private final ListedClient listed;
    private final CallQueue calls;
    private final PartialRequests.Share room;
    private final ConnectionMemory held;
    private final AtomicBoolean drainScheduled = new AtomicBoolean();

    private boolean reading;
    private boolean isOfNode;

    /** Gets all further frames, once another node has switched its connection to short calls. */
    private @Nullable ServedCalls shortCalls;

    /** The client is gone; its complete requests are still handled, within the usual bounds. */
    private boolean inputEnded;

    /**
     * The client disconnected while throttled and will resend its unacknowledged records. Appending them would
     * duplicate them and lengthen the throttle.
     */
    private boolean goneDuringPause;
    /** A foreign protocol was answered; input is discarded until the client closes. */
    private boolean answeredForeignProtocol;

    Connection(
            ConnectionSettings settings,
            Services services,
            SharedMemory memory,
            Channel channel,
            FrameAllocator allocator,
            Login login,
            RosterEntry entry) {
        this.listed = new ListedClient(entry, reason -> giveUp());
        this.login = login;
        this.settings = settings;
        Runnable drainSoon = this::scheduleDrain;
        this.mute = new Mute(channel, drainSoon);
        this.liveness = new Liveness(settings);
        this.room = memory.partialRequests().share(drainSoon);
        this.held = new ConnectionMemory(services.memory(), room, drainSoon, this::evict);
        this.services = services;
        this.channel = channel;
        this.frames = new FrameReader(allocator, channel.alloc(), settings.requestBytesMax(), this);
        this.calls = new CallQueue(
                settings, services.counters(), memory.unsentAnswers(), channel, liveness, drainSoon, this::hangUp);
    }

    /** Whether another request may be taken now. */
    @Override
    public boolean isReady() {
        return mayDecode() && (inputEnded || !mute.isOn()) && !held.isPaused() && calls.isWithinBounds();
    }

    private boolean mayDecode() {
        return !liveness.isEnding() && !login.isChecking() && !frames.awaitsRoom();
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        reading = true;
        liveness.active();
        frames.read((ByteBuf) message);
        // Otherwise Netty would keep reading until the end of its read loop.
        if (!isReady() && !answeredForeignProtocol) channel.config().setAutoRead(false);
    }

    @Override
    public int frameBytesMin() {
        return login.expectsBareToken() ? 0 : RequestDecoder.HEADER_BYTES_MIN;
    }

    @Override
    public int frameBytesMax() {
        return login.requestBytesMax();
    }

    @Override
    public boolean takeRoom(int bytes) {
        // After the close, all bytes that will ever come are in memory already.
        return inputEnded || held.growRequest(bytes);
    }

    @Override
    public boolean takeRoomForMedium(int size) {
        return inputEnded || held.beginMediumRequest(size);
    }

    @Override
    public void giveRoomBack() {
        held.requestComplete();
    }

    @Override
    public void frame(ByteBuf frame) {
        liveness.frameEnded();
        if (shortCalls != null) {
            if (!shortCalls.accept(frame)) hangUp("it sent a malformed short call");
        } else if (login.expectsBareToken()) SaslRequests.bareToken(this, frame);
        else if (beginsShortCalls(frame)) {
            frame.release();
            shortCalls = new ServedCalls(services.nodeCalls(), channel, settings.requestBytesMax(), calls::answerSent);
        } else request(frame, false);
    }

    /** Short calls check no rights. Where nodes have a secret, the connection's latest login must therefore be a node's. */
    private boolean beginsShortCalls(ByteBuf frame) {
        return isOfNode
                && RequestDecoder.apiKey(frame) == ApiKeys.ENVELOPE.id
                && login.isKnown()
                && (login.caller().node() || login.listener().secret().isEmpty())
                && calls.isEmpty();
    }

    private void request(ByteBuf frame, boolean hasMemory) {
        RequestRow kind = services.kinds().find(RequestDecoder.apiKey(frame));
        short version = RequestDecoder.apiVersion(frame);
        if (kind == null || (!kind.honours(version) && kind.key() != ApiKeys.API_VERSIONS)) {
            String what = kind == null ? "request kind " + RequestDecoder.apiKey(frame) : kind.key().name;
            frame.release();
            hangUp("it sent " + what + " version " + version + ", which is not offered");
            return;
        }
        String objection = login.objection(kind.key());
        if (objection != null) {
            frame.release();
            hangUp(objection);
            return;
        }
        RequestDecoder.Decoded decoded;
        try {
            decoded = RequestDecoder.decode(frame, kind, settings.requestElementsMax());
        } catch (RuntimeException malformed) {
            frame.release();
            hangUp("its " + kind.key().name + " request is malformed: " + malformed.getMessage());
            return;
        }
        // A refusal would lose the records of a client with acks=0 or without retries.
        if (!hasMemory && !held.admitOrKeep(frame, kind.key(), decoded.elements())) return;

        Call call = new Call(this, kind, frame, decoded);
        listed.onRequest(login, call.clientId(), decoded.body());
        ThrottledCall throttled = ThrottledCall.of(services.quotas(), call, decoded.body());
        call.throttle(throttled);
        calls.add(call);
        held.countIfMany(calls);
        services.counters().requests().increment();
        if (throttled == null) dispatch(kind, call, decoded);
        else throttled.whenDue(decoded.body(), mute, () -> dispatch(kind, call, decoded));
    }

    private void dispatch(RequestRow kind, Call call, RequestDecoder.Decoded decoded) {
        if (goneDuringPause && decoded.body() instanceof ProduceRequestData produce && produce.acks() != 0) {
            call.answerNothing();
            return;
        }
        if (kind.where() == RequestRow.Where.EVENT_LOOP) {
            handle(kind, call, decoded);
            return;
        }
        try {
            services.workers().execute(() -> handle(kind, call, decoded));
        } catch (RejectedExecutionException tooBusy) {
            call.fail(tooBusy);
        }
    }

    Services services() {
        return services;
    }

    private static void handle(RequestRow kind, Call call, RequestDecoder.Decoded decoded) {
        try {
            ThrottledCall throttled = call.throttled();
            if (throttled == null) kind.handle(call, decoded.body());
            else throttled.handle(decoded.body(), () -> kind.handle(call, decoded.body()));
        } catch (RuntimeException | OutOfMemoryError fault) {
            LOG.error("a {} request could not be handled", kind.key().name, fault);
            call.fail(fault);
        }
    }

    /** Reads no requests for this long. */
    void mute(long nanos) {
        mute.atLeastFor(nanos);
    }

    void hurryBefore(Call later) {
        calls.hurryBefore(later);
    }

    /** {@code call} has its outcome. Any thread. */
    void ended(Call call, Outcome how) {
        if (call.isAbandoned()) {
            call.freeAnswer();
            return;
        }
        // While reading, the end of the read sends whatever is ready in one flush.
        if (channel.eventLoop().inEventLoop() && reading) return;
        if (!scheduleDrain()) call.freeAnswer();
    }

    /** False when the event loop has stopped. Any thread. */
    boolean scheduleDrain() {
        if (!drainScheduled.compareAndSet(false, true)) return true;
        try {
            channel.eventLoop().execute(this::drain);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ignored) {
        reading = false;
        drain();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ignored) {
        if (channel.isWritable()) scheduleDrain();
        else readOnOrOff();
    }

    private void drain() {
        try {
            drainScheduled.set(false);
            calls.sendReady();
            held.update(calls);
            readOnOrOff();
            held.endTurn();
            held.update(calls);
            held.countUnread(frames.unreadBytes());
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        }
        if (inputEnded) finishInput();
        else if (liveness.isEnding() && calls.isEmpty() && !answeredForeignProtocol) closeAfterFlush();
    }

    private void readOnOrOff() {
        if (frames.awaitsRoom() && (inputEnded || !room.isWaiting())) frames.roomAgain();
        ByteBuf admitted = mayDecode() ? held.takeAdmitted() : null;
        if (admitted != null) request(admitted, true);
        if (isReady()) frames.deliver();
        boolean ready = isReady();
        channel.config().setAutoRead(ready || answeredForeignProtocol);
        // The receive timeout does not run while reading is paused.
        liveness.insideFrame(ready && frames.isInsideFrame());
    }

    /** Closes the connection after the responses to earlier requests. */
    @Override
    public void hangUp(String why) {
        if (!liveness.isEnding()) refuse(why);
    }

    /** Like {@link #hangUp}, but logs the reason even if the client has already closed. */
    void refuse(String why) {
        liveness.end();
        LOG.info("closing the Kafka connection of {}: {}", channel.remoteAddress(), why);
        if (calls.isEmpty()) closeAfterFlush();
        else calls.hurryAll();
    }

    private void closeAfterFlush() {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /** Replies to a foreign protocol in that protocol, then closes once the client has. */
    @Override
    public void foreign(ForeignProtocol protocol) {
        liveness.end();
        answeredForeignProtocol = true;
        LOG.info("{} spoke {} to the Kafka port", channel.remoteAddress(), protocol);
        channel.writeAndFlush(ForeignAnswer.to(
                        protocol, login.listener().protocol().hasSasl() ? Page.BEFORE_LOGIN : services.page()))
                .addListener(done -> ((DuplexChannel) channel).shutdownOutput());
        channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** For shutdown: stops reading, answers the requests in flight, then closes. Any thread. */
    void drainAndClose() {
        channel.eventLoop().execute(() -> {
            liveness.end();
            calls.hurryAll();
            drain();
        });
    }

    /**
     * Closes the connection if it is idle, does not read its last responses, has lost its user, or sends a request too slowly. Any thread.
     */
    void sweep(long nowNanos) {
        if (liveness.isOver(nowNanos)) channel.eventLoop().execute(this::giveUp);
        else if (liveness.isTooSlow(nowNanos, frames.bytesSoFar()))
            channel.eventLoop().execute(() -> hangUp("it took too long to send a request"));
        else closeIfUserIsRemoved();
    }

    /** Any thread. */
    void closeIfUserIsRemoved() {
        if (login.isUserRemoved()) channel.eventLoop().execute(() -> hangUp(Login.USER_REMOVED));
    }

    /** Closes at once, dropping requests in flight and unread input. */
    private void giveUp() {
        liveness.end();
        channel.close();
    }

    /** Any thread. */
    private void evict() {
        LOG.info(
                "closing the Kafka connection of {}: it has stalled while other clients wait for memory"
                        + " (akkord.memory.stalled-after)",
                channel.remoteAddress());
        giveUp();
    }

    void servesNode() {
        isOfNode = true;
        held.servesNode();
        listed.remove();
    }

    /** The memory held by an incomplete request. Approximate; any thread. */
    long partialRequestBytes() {
        return room.held();
    }

    long lastActivityNanos() {
        return liveness.lastActivityNanos();
    }

    /** Closes the connection to free its incomplete request's memory for others. Any thread. */
    void dropPartialRequest() {
        channel.eventLoop().execute(() -> {
            hangUp("its incomplete request had stalled while other clients waited for that memory");
            frames.close();
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext ignored) {
        // Handle the buffered requests: records with acks=0 would not be resent.
        inputEnded = true;
        goneDuringPause = mute.isOn();
        mute.lift();
        drain();
    }

    /** Frees everything, unless buffered requests wait for earlier ones or for memory. The end of each wait causes another drain. */
    private void finishInput() {
        boolean waits = held.hasWaitingRequest() || (!calls.isEmpty() && frames.unreadBytes() > 0);
        if (waits && mayDecode()) {
            calls.hurryAll();
            return;
        }
        liveness.end();
        frames.close();
        // Appends go on without their client, so their memory stays counted.
        if (calls.hasUnfinishedProduce()) {
            calls.hurryAll();
            return;
        }
        calls.abandonUnderWay();
        calls.countUnsent();
        held.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("{} went away", channel.remoteAddress(), cause);
            channel.close();
        } else {
            LOG.error("closing the Kafka connection of {}", channel.remoteAddress(), cause);
            giveUp();
        }
    }

    /** Whether this node has decided to close the connection. Any thread. */
    boolean isEnding() {
        return liveness.isEnding();
    }

    InetAddress address() {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    ListedClient listed() {
        return listed;
    }

    Login login() {
        return login;
    }

    Channel channel() {
        return channel;
    }

    /** Resets the connection if it comes from that address. An orderly close would retransmit unsent data for minutes. Any thread. */
    void abortIfFrom(InetAddress abandoned) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote) || !abandoned.equals(remote.getAddress()))
            return;
        channel.eventLoop().execute(() -> {
            if (channel.isOpen()) channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.close();
        });
    }
}
