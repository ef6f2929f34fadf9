package akkord.protocol.door.kafka.peer;

import akkord.protocol.call.CallKind;
import akkord.protocol.door.kafka.connection.CallFrames;
import akkord.protocol.metadata.NodeImage;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection for short calls to one process of another node. It counts time in sweeps, so a pause of this process is not taken for the
 * other node's silence. Event loop only, except for the questions about its stage and its node.
 */
final class CallLink implements PeerChannel.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(CallLink.class);

    /** After so many sweeps without a frame, the other node is asked for one. */
    private static final int PING_AFTER_SWEEPS = 2;

    /** After so many the connection is reset, since TCP would wait for minutes. */
    private static final int SILENT_SWEEPS_MAX = 7;

    /** Calls wait for so many sweeps for the first connection. */
    private static final int AWAITED_SWEEPS_MAX = 2;

    enum Stage {
        /** The first attempt to connect to this process. Calls wait for it. */
        AWAITED,
        /** A later attempt, or a slow one. Calls are declined. */
        CONNECTING,
        OPEN,
        CLOSED,
        /** Closed for at least a sweep, so a new attempt may begin. */
        REPLACEABLE
    }

    /** @param lastSweep the call times out at the next sweep after this one */
    private record Call(CallKind kind, byte[] request, long lastSweep, CompletableFuture<Optional<byte[]>> result) {}

    private record Sent(long lastSweep, CompletableFuture<Optional<byte[]>> result) {}

    private final NodeImage node;
    private final Map<Long, Call> unsent = new LinkedHashMap<>();
    private final Map<Long, Sent> sent = new LinkedHashMap<>();
    private volatile Stage stage;
    private @Nullable PeerChannel channel;
    private @Nullable CallFrames frames;
    private long frameBytesMax;
    private long sweeps;
    private int silentSweeps;

    CallLink(NodeImage node, Stage first) {
        this.node = node;
        stage = first;
    }

    Stage stage() {
        return stage;
    }

    boolean isTo(NodeImage other) {
        return node.incarnation().equals(other.incarnation());
    }

    /** Whether it goes to a later process of the node, whose connection a late caller must not replace. */
    boolean isNewerThan(NodeImage other) {
        return node.epoch() > other.epoch();
    }

    /** Asks the other node to take short calls on the connection. Its first frame says that it does. */
    void connected(@Nullable PeerChannel open, @Nullable Throwable failure) {
        if (open == null) end("it cannot be reached: " + failure);
        else if (isClosed()) open.abort("it is no longer needed");
        else {
            channel = open;
            open.send(new EnvelopeRequestData());
            frames = open.switchToCalls(this::received);
        }
    }

    void call(
            long number,
            CallKind kind,
            byte[] request,
            long timeoutSweeps,
            CompletableFuture<Optional<byte[]>> result) {
        Call call = new Call(kind, request, sweeps + timeoutSweeps, result);
        if (stage == Stage.AWAITED && unsent.size() < CallFrames.CALLS_MAX) unsent.put(number, call);
        else send(number, call);
    }

    private void send(long number, Call call) {
        if (call.result.isDone()) return;
        CallFrames out = frames;
        if (stage != Stage.OPEN
                || out == null
                || sent.size() >= CallFrames.CALLS_MAX
                || CallFrames.HEADER_BYTES + call.request.length > frameBytesMax
                || !out.hasRoomFor(call.request)) {
            call.result.complete(Optional.empty());
            return;
        }
        sent.put(number, new Sent(call.lastSweep, call.result));
        out.write(number, call.kind.code(), call.request);
    }

    void cancel(long number) {
        unsent.remove(number);
        if (sent.remove(number) != null && frames != null) frames.write(number, CallFrames.CANCEL);
    }

    private void received(CallFrames.Frame frame) {
        silentSweeps = 0;
        if (stage == Stage.AWAITED || stage == Stage.CONNECTING) {
            frameBytesMax = frame.number();
            enter(Stage.OPEN);
        }
        Sent call = frame.type() == CallFrames.PING ? null : sent.remove(frame.number());
        if (call != null)
            call.result.complete(frame.type() == CallFrames.RESPONSE ? Optional.of(frame.payload()) : Optional.empty());
    }

    /** Sends the calls that have waited for the connection, or declines them. */
    private void enter(Stage next) {
        stage = next;
        Map<Long, Call> waited = new LinkedHashMap<>(unsent);
        unsent.clear();
        waited.forEach(this::send);
    }

    void sweep() {
        sweeps++;
        if (isClosed()) {
            stage = Stage.REPLACEABLE;
            return;
        }
        if (stage == Stage.AWAITED && sweeps >= AWAITED_SWEEPS_MAX) enter(Stage.CONNECTING);
        expireCalls();
        // An idle connection is left alone. A silence that a call has met goes on after its timeout.
        if (stage != Stage.OPEN || !sent.isEmpty() || silentSweeps > 0) silentSweeps++;
        if (silentSweeps >= SILENT_SWEEPS_MAX) end("it has not responded for " + silentSweeps + " s");
        else if (silentSweeps == PING_AFTER_SWEEPS && frames != null) frames.write(0, CallFrames.PING);
    }

    private void expireCalls() {
        Map<Long, Sent> expired = new LinkedHashMap<>();
        sent.forEach((number, call) -> {
            if (sweeps > call.lastSweep) expired.put(number, call);
        });
        expired.forEach((number, call) -> {
            cancel(number);
            call.result.completeExceptionally(new TimeoutException("node " + node.id() + " has not responded in time"));
        });
    }

    void abortIfTo(InetAddress abandoned) {
        if (channel != null) channel.abortIfTo(abandoned);
    }

    /** Resets the connection. The calls that were sent have an unknown outcome. */
    void end(String why) {
        if (isClosed()) return;
        LOG.debug("the connection for short calls to node {} has ended: {}", node.id(), why);
        enter(Stage.CLOSED);
        if (channel != null) channel.abort(why);
        List<Sent> lost = new ArrayList<>(sent.values());
        sent.clear();
        IOException failure = new IOException("the connection to node " + node.id() + " has ended: " + why);
        lost.forEach(call -> call.result.completeExceptionally(failure));
    }

    private boolean isClosed() {
        return stage == Stage.CLOSED || stage == Stage.REPLACEABLE;
    }

    @Override
    public void answered(Readable body, ByteBuf frame) {
        end("it has sent a response of Kafka's protocol");
    }

    @Override
    public void closed(PeerChannel which, String why) {
        end(why);
    }
}
