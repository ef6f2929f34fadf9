package akkord.protocol.door.grpc.port;

import akka.NotUsed;
import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpEntity.ChunkStreamPart;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one request and its response at the gRPC port, be it gRPC or plain HTTP. Everything is released when the response
 * has been sent or the connection has ended. Any thread.
 */
public final class Exchange {

    static final AttributeKey<Exchange> KEY = AttributeKey.create("akkord-exchange", Exchange.class);

    /** A call's stream stages, its headers, a small request, and the two frames that HTTP/2 buffers for it. */
    private static final long CALL_BYTES = 32 << 10;

    /** A smaller response is covered by the cost of its call. */
    private static final int UNCOUNTED_RESPONSE_BYTES_MAX = 32 << 10;

    private static final int HTTP2_PIECE_BYTES = 64 << 10;

    /** Smaller, since several stages of HTTP/1.1 hold one piece each. */
    private static final int HTTP1_PIECE_BYTES = 16 << 10;

    private final PortConnection connection;
    private final int streamId;
    private final CompletableFuture<Void> streamClosed;
    private final MemoryAccount call;
    private final MemoryAccount receiving;
    private final MemoryAccount inFlight;
    /** Completes, when the response body begins to run, with an action that fails it. */
    private final CompletableFuture<Runnable> started = new CompletableFuture<>();

    private final AtomicReference<@Nullable ByteString> unstartedBody = new AtomicReference<>();
    private volatile Runnable onResponseMessage = () -> {};
    private volatile boolean isOfNode;
    private volatile boolean hasResponse;
    private volatile boolean isSending;
    private volatile boolean isCancelled;

    /**
     * @param streamId 0 in HTTP/1.1
     * @param streamClosed see {@link Http2Streams#closed}; complete in HTTP/1.1
     */
    Exchange(PortConnection connection, int streamId, CompletableFuture<Void> streamClosed, MemoryBudget memory) {
        this.connection = connection;
        this.streamId = streamId;
        this.streamClosed = streamClosed;
        call = memory.open(Pool.CALLS, this::disconnect);
        receiving = memory.open(Pool.RECEIVING, this::disconnect);
        inFlight = memory.open(Pool.IN_FLIGHT, this::dropResponse);
    }

    /** Empty if the request has not come through the port. */
    public static Optional<Exchange> of(HttpRequest request) {
        return request.getAttribute(KEY);
    }

    /** Counts a client's call. False if the budget has no room for it or for its connection: refuse the request. */
    public boolean admitClient() {
        return connection.admit() && connection.mayHaveCall(CALL_BYTES) && call.tryReserve(CALL_BYTES);
    }

    /** Another node's call is admitted however much clients hold. */
    public void admitNode() {
        isOfNode = true;
        connection.keep();
    }

    int streamId() {
        return streamId;
    }

    /** The account for memory that the call holds as long as it runs. */
    public MemoryAccount call() {
        return call;
    }

    /** The account for the request message that is arriving. */
    public MemoryAccount receiving() {
        return receiving;
    }

    /** The account for decoded requests and for the response. */
    public MemoryAccount inFlight() {
        return inFlight;
    }

    /** {@code action} runs after each message of a streamed response has been counted. */
    public void onResponseMessage(Runnable action) {
        onResponseMessage = action;
    }

    /** Counts what HTTP/2 buffers of the request. Its reader must then call {@link #read} and {@link #expectData}. */
    public void countBuffers() {
        if (streamId > 0) connection.buffers().track(streamId);
    }

    public void read(int bytes) {
        connection.buffers().read(streamId, bytes);
    }

    /** Whether the reader has memory for a message and waits for its remaining bytes. */
    public void expectData(boolean isExpected) {
        connection.buffers().expect(streamId, isExpected);
    }

    /** Closes the connection of a client that has stalled. */
    public void disconnect() {
        connection.close("it has stalled while other clients wait for memory (akkord.memory.stalled-after)");
    }

    /** The response, with a body that is counted until the client has taken it. */
    HttpResponse counted(HttpResponse response) {
        HttpResponse counted = withCountedBody(response);
        hasResponse = true;
        if (isCancelled) end();
        return counted;
    }

    private HttpResponse withCountedBody(HttpResponse response) {
        HttpEntity entity = response.entity();
        if (entity instanceof HttpEntity.Strict whole && whole.getData().size() > UNCOUNTED_RESPONSE_BYTES_MAX)
            return streamed(response, whole);
        if (entity instanceof HttpEntity.Chunked chunked)
            return response.withEntity(new akka.http.scaladsl.model.HttpEntity.Chunked(
                    (akka.http.scaladsl.model.ContentType) entity.getContentType(),
                    counted(chunked.getChunks())
                            .map(akka.http.scaladsl.model.HttpEntity.ChunkStreamPart.class::cast)
                            .<Object>mapMaterializedValue(any -> any)
                            .asScala()));
        end();
        return response;
    }

    private HttpResponse streamed(HttpResponse response, HttpEntity.Strict whole) {
        int bytes = whole.getData().size();
        // The request's reservation ends here: from now on only the response is held.
        if (!inFlight.addUnlessOverdrawn(bytes)) {
            overdrawn();
            end();
            return HttpResponse.create().withStatus(503);
        }
        inFlight.set(bytes);
        inFlight.awaitClient();
        unstartedBody.set(whole.getData());
        Source<ChunkStreamPart, NotUsed> body = Source.lazySingle(() -> {
            ByteString data = unstartedBody.getAndSet(null);
            if (data == null) throw MemoryAccount.refusal();
            inFlight.clientTransferred(0);
            inFlight.set(0);
            return ChunkStreamPart.create(data);
        });
        return response.withEntity(
                HttpEntities.create(whole.getContentType(), bytes, counted(body).map(ChunkStreamPart::data)));
    }

    private Source<ChunkStreamPart, ?> counted(Source<ChunkStreamPart, ?> body) {
        // HTTP/2 copies the pieces into its frames, while HTTP/1.1 passes them on to the socket.
        return body.via(
                streamId > 0
                        ? new CountedBody(this, HTTP2_PIECE_BYTES, HTTP2_PIECE_BYTES)
                        : new CountedBody(this, HTTP1_PIECE_BYTES, Integer.MAX_VALUE));
    }

    /** Whether a part of the response waits for the connection to take it. */
    boolean isSending() {
        return isSending;
    }

    void setSending(boolean sending) {
        isSending = sending;
    }

    void responseStarted(Runnable abort) {
        started.complete(abort);
    }

    /** Counts a message of the response. Returns the bytes to release when it is sent, or -1 if it must be dropped. */
    long holdResponseMessage(int bytes) {
        boolean isSmall = bytes <= UNCOUNTED_RESPONSE_BYTES_MAX;
        // Acknowledgements between nodes must not be evicted.
        if (isSmall && isOfNode) return 0;
        if (isSmall) inFlight.add(bytes);
        else if (!inFlight.addUnlessOverdrawn(bytes)) {
            overdrawn();
            return -1;
        }
        onResponseMessage.run();
        return bytes;
    }

    private void overdrawn() {
        if (!isOfNode) connection.close("its response does not fit this node's memory for clients (akkord.memory)");
    }

    /** Another node's connection carries the calls of many clients, so only the stalled stream ends. */
    private void dropResponse() {
        if (isOfNode) started.thenAccept(Runnable::run);
        else disconnect();
    }

    /** The connection or the HTTP/2 stream has ended. A request that is being handled keeps its memory until it has finished. */
    void cancelled() {
        isCancelled = true;
        receiving.close();
        if (hasResponse) end();
    }

    void end() {
        unstartedBody.set(null);
        receiving.close();
        inFlight.close();
        // HTTP/2 may still hold the end of the response.
        if (!streamClosed.isDone()) call.awaitClient();
        streamClosed.thenRun(call::close);
        connection.remove(this);
    }
}
