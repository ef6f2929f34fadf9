package akkord.protocol.door.grpc.port;

import akka.util.ByteString;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects from a connection's frames when each HTTP/2 stream closes. Akka HTTP does not report that: it takes a small
 * response at once even if the client grants no window, and never runs the response of a reset stream. Frames arrive on
 * the connection's stream; {@link #closed} is for any thread.
 */
final class Http2Streams {

    private static final int END_STREAM = 1;

    private final StreamBuffers buffers;
    private final FrameHeads fromClient = new FrameHeads(FrameHeads.PREFACE_BYTES, this::clientFrame);
    private final FrameHeads toClient = new FrameHeads(0, this::serverFrame);
    private final Map<Integer, CompletableFuture<Void>> open = new ConcurrentHashMap<>();
    private int lastStreamId;

    Http2Streams(StreamBuffers buffers) {
        this.buffers = buffers;
    }

    void received(ByteString bytes) {
        fromClient.scan(bytes);
    }

    void sent(ByteString bytes) {
        toClient.scan(bytes);
    }

    /** The connection was upgraded: the client sends no HEADERS for its first request. */
    void openFirstStream() {
        openStream(FirstStream.ID);
    }

    /** Completes when the response's last frame has left HTTP/2, or either side has reset the stream. */
    CompletableFuture<Void> closed(int streamId) {
        CompletableFuture<Void> closed = open.get(streamId);
        return closed == null ? CompletableFuture.completedFuture(null) : closed;
    }

    void closeAll() {
        List.copyOf(open.keySet()).forEach(this::close);
    }

    private void clientFrame(int type, int flags, int streamId, int payloadBytes) {
        if (type == FrameHeads.DATA) buffers.received(streamId, payloadBytes);
        else if (type == FrameHeads.RST_STREAM) close(streamId);
        else if (type == FrameHeads.HEADERS && streamId > lastStreamId) openStream(streamId);
    }

    private void serverFrame(int type, int flags, int streamId, int payloadBytes) {
        boolean isLast = (type == FrameHeads.DATA || type == FrameHeads.HEADERS) && (flags & END_STREAM) != 0;
        if (isLast || type == FrameHeads.RST_STREAM) close(streamId);
    }

    private void openStream(int streamId) {
        lastStreamId = streamId;
        open.put(streamId, new CompletableFuture<>());
    }

    private void close(int streamId) {
        CompletableFuture<Void> closed = open.remove(streamId);
        if (closed != null) closed.complete(null);
    }
}
