package akkord.sharding.client;

import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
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

    private final ClientCall<ProduceRequest, ProduceResponse> call;
    private final Listener listener;
    private final long inFlightBytesMax;
    private final ServerAddress server;
    private final Deque<ProduceRequest> unanswered = new ArrayDeque<>();
    private long inFlightBytes;
    private long unansweredRecords;
    private long movedNanos;
    private @Nullable Status ended;

    ProduceStream(
            ClientCall<ProduceRequest, ProduceResponse> call,
            Listener listener,
            long inFlightBytesMax,
            ServerAddress server) {
        this.call = call;
        this.listener = listener;
        this.inFlightBytesMax = inFlightBytesMax;
        this.server = server;
        call.start(new Answers(), new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    /** Blocks while too many bytes are in flight or the connection is not ready. */
    @Override
    public void send(ProduceRequest request) throws InterruptedException {
        synchronized (this) {
            while (ended == null && (inFlightBytes >= inFlightBytesMax || !call.isReady())) wait();
            if (ended != null) throw endedEarly(ended);
            unanswered.add(request);
            inFlightBytes += request.getSerializedSize();
            unansweredRecords += request.getRecordsCount();
        }
        call.sendMessage(request);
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
            if (!ended.isOk() || !unanswered.isEmpty()) throw endedEarly(ended);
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

    private final class Answers extends ClientCall.Listener<ProduceResponse> {
        @Override
        public void onMessage(ProduceResponse response) {
            ProduceRequest request;
            synchronized (ProduceStream.this) {
                request = unanswered.poll();
                if (request == null) {
                    call.cancel("a response without a request", null);
                    return;
                }
            }
            listener.answered(request, response);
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
