package akkord.sharding.client;

import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A pipelined produce stream: requests are sent without waiting for responses, up to a limit of unanswered bytes. Only
 * one thread may send. A refused request does not end the stream; the listener gets the error.
 */
public final class ProduceStream implements RequestStream, AutoCloseable {

    /** Receives the responses on the connection's thread, in request order. Must not block. */
    @FunctionalInterface
    public interface Listener {
        void answered(ProduceRequest request, ProduceResponse response);
    }

    /** Turns a request into the message of the stream's call. */
    @FunctionalInterface
    interface Encoding<Q, R> {
        Encoded<Q, R> encode(ProduceRequest request) throws InterruptedException;
    }

    /** @param decode turns the call's response to {@code message} into the listener's */
    record Encoded<Q, R>(Q message, Function<R, ProduceResponse> decode) {}

    private record Sent<R>(ProduceRequest request, Function<R, ProduceResponse> decode) {}

    private final ClientCall<?, ?> call;
    private final Exchange<?, ?> exchange;
    private final Listener listener;
    private final long inFlightBytesMax;
    private final ServerAddress server;
    private long inFlightBytes;
    private long unansweredRecords;
    private long movedNanos;
    private @Nullable Status ended;

    <Q, R> ProduceStream(
            ClientCall<Q, R> call,
            Encoding<Q, R> encoding,
            Listener listener,
            long inFlightBytesMax,
            ServerAddress server) {
        this.call = call;
        this.listener = listener;
        this.inFlightBytesMax = inFlightBytesMax;
        this.server = server;
        Exchange<Q, R> typed = new Exchange<>(call, encoding);
        this.exchange = typed;
        call.start(typed, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    /** Blocks while too many bytes are in flight or the connection is not ready. */
    @Override
    public void send(ProduceRequest request) throws InterruptedException {
        exchange.send(request);
    }

    @Override
    public void finish(Duration atMost) throws InterruptedException {
        call.halfClose();
        synchronized (this) {
            movedNanos = System.nanoTime();
            while (ended == null) {
                long millis = atMost.minusNanos(System.nanoTime() - movedNanos).toMillis();
                if (millis <= 0) throw endedEarly(Status.DEADLINE_EXCEEDED.withDescription(atMost.toSeconds() + " s"));
                wait(millis);
            }
            if (!ended.isOk() || !exchange.unanswered.isEmpty()) throw endedEarly(ended);
        }
    }

    @Override
    public synchronized long unansweredRecords() {
        return unansweredRecords;
    }

    @Override
    public void close() {
        call.cancel("no longer wanted", null);
    }

    private ServerRefusedException endedEarly(Status status) {
        if (!status.isOk()) return ServerRefusedException.of(status, server);
        return new ServerRefusedException(Status.Code.UNAVAILABLE, server + " ended the stream before it answered.");
    }

    /** The part of the stream that knows its call's message types. */
    private final class Exchange<Q, R> extends ClientCall.Listener<R> {

        private final ClientCall<Q, R> typedCall;
        private final Encoding<Q, R> encoding;
        private final Deque<Sent<R>> unanswered = new ArrayDeque<>();

        Exchange(ClientCall<Q, R> typedCall, Encoding<Q, R> encoding) {
            this.typedCall = typedCall;
            this.encoding = encoding;
        }

        void send(ProduceRequest request) throws InterruptedException {
            Encoded<Q, R> encoded = encoding.encode(request);
            synchronized (ProduceStream.this) {
                while (ended == null && (inFlightBytes >= inFlightBytesMax || !call.isReady()))
                    ProduceStream.this.wait();
                if (ended != null) throw endedEarly(ended);
                unanswered.add(new Sent<>(request, encoded.decode()));
                inFlightBytes += request.getSerializedSize();
                unansweredRecords += request.getRecordsCount();
            }
            typedCall.sendMessage(encoded.message());
        }

        @Override
        public void onMessage(R response) {
            Sent<R> sent;
            synchronized (ProduceStream.this) {
                sent = unanswered.poll();
                if (sent == null) {
                    call.cancel("a response without a request", null);
                    return;
                }
            }
            ProduceRequest request = sent.request();
            listener.answered(request, sent.decode().apply(response));
            // Count the request as done only after the listener ran, so that a thread in finish() sees every response
            // delivered.
            synchronized (ProduceStream.this) {
                inFlightBytes -= request.getSerializedSize();
                unansweredRecords -= request.getRecordsCount();
                movedNanos = System.nanoTime();
                ProduceStream.this.notifyAll();
            }
        }

        @Override
        public void onReady() {
            synchronized (ProduceStream.this) {
                ProduceStream.this.notifyAll();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            synchronized (ProduceStream.this) {
                ended = status;
                ProduceStream.this.notifyAll();
            }
        }
    }
}
