package akkord.protocol.door.kafka.connection;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Rights;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeMap;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/** One request in flight and the slot for its response. Any thread may respond; the first response wins. */
public final class Call {

    private static final Runnable NOTHING = () -> {};

    /** How a call ended. */
    sealed interface Outcome {
        /** @param ifUnsent frees what the message holds when it cannot be sent */
        record Answer(ApiMessage message, short version, Runnable ifUnsent) implements Outcome {}

        /** The protocol wants no answer (acks=0). */
        record Silence() implements Outcome {}

        /** The connection must end. */
        record HangUp(String why) implements Outcome {}
    }

    private final Connection connection;
    private final Caller caller;
    private final RequestRow kind;
    private final ByteBuf frame;
    private final short version;
    private final int correlationId;
    private final int frameBytes;
    private final @Nullable String clientId;
    private final int bodyAt;
    private final int elements;
    private final boolean isListing;
    private final String metricName;
    private final long readNanos = System.nanoTime();
    private final AtomicReference<@Nullable Outcome> outcome = new AtomicReference<>();
    private final AtomicBoolean freed = new AtomicBoolean();
    private volatile boolean abandoned;
    private @Nullable ThrottledCall throttled;
    private boolean bytesReleased;
    private Rights rights = Rights.ALL;
    private @Nullable Predicate<String> usableTopics;
    private @Nullable Consumer<ApiMessage> amendment;
    private @Nullable Consumer<ApiMessage> observer;
    private @Nullable Runnable onHurry;

    Call(Connection connection, RequestRow kind, ByteBuf frame, RequestDecoder.Decoded decoded) {
        this.connection = connection;
        this.caller = connection.login().caller();
        this.kind = kind;
        this.frame = frame;
        this.version = RequestDecoder.apiVersion(frame);
        this.correlationId = RequestDecoder.correlationId(frame);
        this.frameBytes = frame.readableBytes();
        this.clientId = decoded.header().clientId();
        this.bodyAt = decoded.bodyAt();
        this.elements = decoded.elements();
        this.isListing = Listings.isListing(kind.key(), version, decoded.body());
        this.metricName = RequestTimes.name(kind.key(), decoded.body());
    }

    public ApiKeys key() {
        return kind.key();
    }

    public short version() {
        return version;
    }

    public @Nullable String clientId() {
        return clientId;
    }

    /** The software's name and version from the connection's ApiVersions request, or empty. Event loop only. */
    public String clientLibrary() {
        return connection.listed().library();
    }

    /** The request's sender. */
    public Caller caller() {
        return caller;
    }

    /** The listener on which the request arrived. Responses advertise that listener's addresses. */
    public String listener() {
        return connection.login().listener().name();
    }

    public InetAddress clientAddress() {
        return connection.address();
    }

    /** The connection's event loop, for timers and to come back to it. */
    public EventLoop eventLoop() {
        return connection.channel().eventLoop();
    }

    /** Runs {@code action} on the event loop. If that has stopped, ends the call without a response. */
    public void execute(Runnable action) {
        try {
            eventLoop().execute(action);
        } catch (RejectedExecutionException stopped) {
            hangUp("the node stops");
        }
    }

    /** Schedules {@code action} on the event loop. The returned action cancels it. */
    public Runnable after(long nanos, Runnable action) {
        Future<?> later = eventLoop().schedule(action, nanos, TimeUnit.NANOSECONDS);
        return () -> later.cancel(false);
    }

    /** The door's threads for work that may block. They reject a task while too many wait. */
    public Executor workers() {
        return connection.services().workers();
    }

    public MemoryBudget memory() {
        return connection.services().memory();
    }

    /** Equal for all calls of one connection, and for no others. */
    public Object connectionId() {
        return connection.channel().id();
    }

    /** Shows in the list of clients that the connection reads the topics. Event loop only. */
    public void readsTopics(Supplier<Stream<String>> topics) {
        connection.listed().onFetch(readNanos, topics);
    }

    /** Per-connection state of handlers. */
    public AttributeMap ofConnection() {
        return connection.channel();
    }

    /** {@code action} runs, on the event loop, once the connection is closed, however long after this call's end. */
    public void onConnectionClosed(Runnable action) {
        connection.channel().closeFuture().addListener(closed -> action.run());
    }

    /**
     * Like {@link #onConnectionClosed}, but only if the client closed the connection or its end broke; not if this node
     * closed it because of a timeout, a bad request or a shutdown.
     */
    public void onClientClosed(Runnable action) {
        onConnectionClosed(() -> {
            if (!connection.isEnding()) action.run();
        });
    }

    /**
     * Retains the request's buffer, which its records are slices of. Run the returned action once, on any thread, to
     * release it. Must be called before the call ends.
     */
    public Runnable holdBytes() {
        frame.retain();
        return frame::release;
    }

    /** The caller's rights; unrestricted on a node without an authorizer. */
    public Rights rights() {
        return rights;
    }

    /** Whether the caller has the right on the topic that this kind of request needs, as the ACLs are now. */
    public boolean mayUse(String topic) {
        return usableTopics == null || usableTopics.test(topic);
    }

    /** This and the next two are for the request's guard, before the handler runs. */
    public void restrict(Rights to) {
        rights = to;
    }

    public void restrictTopics(Predicate<String> usable) {
        usableTopics = usable;
    }

    /**
     * Applies {@code change} to the response before it is sent, except to that of {@link #fail}, which only echoes the
     * request.
     */
    public void amendAnswer(Consumer<ApiMessage> change) {
        amendment = amendment == null ? change : amendment.andThen(change);
    }

    /** Shows the handler's response, before any amendment, or that of {@link #fail}. */
    public void observeAnswer(Consumer<ApiMessage> reader) {
        observer = reader;
    }

    public void answer(ApiMessage response) {
        answer(response, NOTHING);
    }

    /** @param ifUnsent run instead of sending, when the client is gone: frees what {@code response} holds */
    public void answer(ApiMessage response, Runnable ifUnsent) {
        try {
            if (observer != null) observer.accept(response);
            if (amendment != null) amendment.accept(response);
        } catch (RuntimeException fault) {
            ifUnsent.run();
            hangUp("the answer to its " + kind.key().name + " request could not be checked: " + fault);
            return;
        }
        end(new Outcome.Answer(response, version, ifUnsent));
    }

    /** An answer in another version than was asked for; only ApiVersions has this. */
    public void answerAs(short otherVersion, ApiMessage response) {
        end(new Outcome.Answer(response, otherVersion, NOTHING));
    }

    public void answerNothing() {
        end(new Outcome.Silence());
    }

    /** Closes the connection after the responses to earlier requests. */
    public void hangUp(String why) {
        end(new Outcome.HangUp(why));
    }

    /** The error answer this kind has in this version; {@code cause} is an ApiException of the protocol or a fault. */
    public void fail(Throwable cause) {
        if (outcome.get() != null) return;
        AbstractResponse response;
        try {
            AbstractRequest request = RequestDecoder.parseAgain(frame, bodyAt, kind);
            boolean silent = request instanceof ProduceRequest produce && produce.acks() == 0;
            response = silent ? null : request.getErrorResponse(cause);
        } catch (RuntimeException malformed) {
            hangUp("its " + kind.key().name + " request is malformed: " + malformed.getMessage());
            return;
        }
        if (response != null && observer != null) observer.accept(response.data());
        if (response == null) hangUp("its " + kind.key().name + " request failed and wants no answer");
        else end(new Outcome.Answer(response.data(), version, NOTHING));
    }

    /** Whether the connection is closing or closed, so that no response will be sent. */
    public boolean isAbandoned() {
        return abandoned;
    }

    /** {@code action} runs, on the event loop, when the client is gone or the node stops. Event loop only. */
    public void onHurry(Runnable action) {
        if (abandoned) action.run();
        else onHurry = action;
    }

    /** Ends the waits of this connection's earlier requests. Event loop only. */
    public void hurryEarlier() {
        connection.hurryBefore(this);
    }

    void hurry() {
        Runnable action = onHurry;
        onHurry = null;
        if (action != null) action.run();
    }

    /** Marks the client as gone and frees the response, if there is one. {@link #end} frees a later one. */
    void abandon() {
        abandoned = true;
        freeAnswer();
        hurry();
        releaseBytes();
    }

    /** Frees the resources of a response that will not be sent. */
    void freeAnswer() {
        if (outcome.get() instanceof Outcome.Answer answer && freed.compareAndSet(false, true))
            answer.ifUnsent().run();
    }

    /**
     * Gives the request's bytes back before the answer, since a small request keeps a whole read buffer alive.
     * {@link #fail} has no error answer after that. Event loop only.
     */
    public void releaseBytes() {
        if (bytesReleased) return;
        bytesReleased = true;
        frame.release();
    }

    @Nullable
    Outcome outcome() {
        return outcome.get();
    }

    Connection connection() {
        return connection;
    }

    int correlationId() {
        return correlationId;
    }

    void recordTimeIn(RequestTimes times) {
        times.record(metricName, System.nanoTime() - readNanos);
    }

    int elements() {
        return elements;
    }

    long elementBytes() {
        return ConnectionMemory.elementBytes(kind.key(), elements);
    }

    boolean isListing() {
        return isListing;
    }

    void throttle(@Nullable ThrottledCall by) {
        throttled = by;
    }

    /** Null where no quota can apply. */
    @Nullable
    ThrottledCall throttled() {
        return throttled;
    }

    int frameBytes() {
        return frameBytes;
    }

    short responseHeaderVersion(short ofVersion) {
        return kind.key().responseHeaderVersion(ofVersion);
    }

    private void end(Outcome how) {
        if (!outcome.compareAndSet(null, how)) {
            if (how instanceof Outcome.Answer late) late.ifUnsent().run();
            return;
        }
        connection.ended(this, how);
    }
}
