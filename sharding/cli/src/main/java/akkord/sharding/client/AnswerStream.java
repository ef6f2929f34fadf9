package akkord.sharding.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one call, with backpressure: the node is at most a few responses ahead of the reader. Read by one
 * thread; any thread may call {@link #close}.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class AnswerStream<Q, R> implements AutoCloseable {

    private final ClientCall<Q, R> call;
    private final ServerAddress server;
    private final Deque<R> answers = new ArrayDeque<>();
    private @Nullable Status ended;
    private boolean closed;

    /**
     * Starts a call with a single request.
     *
     * @param ahead the number of responses to prefetch
     */
    AnswerStream(ClientCall<Q, R> call, Q request, int ahead, ServerAddress server) {
        this.call = call;
        this.server = server;
        call.start(new Listener(), new Metadata());
        call.request(ahead);
        call.sendMessage(request);
        call.halfClose();
    }

    /** Starts a bidirectional call, in which the client can send further requests. */
    static <Q, R> AnswerStream<Q, R> talk(ClientCall<Q, R> call, Q first, int ahead, ServerAddress server) {
        return new AnswerStream<>(call, server, first, ahead);
    }

    private AnswerStream(ClientCall<Q, R> call, ServerAddress server, Q first, int ahead) {
        this.call = call;
        this.server = server;
        call.start(new Listener(), new Metadata());
        call.request(ahead);
        call.sendMessage(first);
    }

    /** Sends a request on a bidirectional call. It is dropped if the stream has ended. */
    public synchronized void say(Q request) {
        if (ended == null && !closed) call.sendMessage(request);
    }

    /** Half-closes a bidirectional call, so that the server can end it. */
    public synchronized void sayNoMore() {
        if (ended == null && !closed) call.halfClose();
    }

    /**
     * Waits for the next response. Returns null at the end of the stream or after {@link #close}.
     *
     * @throws ServerRefusedException if the call failed, after all earlier responses have been returned
     */
    public @Nullable R next() throws InterruptedException {
        R answer;
        synchronized (this) {
            while (answers.isEmpty() && ended == null && !closed) wait();
            answer = closed ? null : answers.poll();
            if (answer == null) {
                if (closed || ended == null || ended.isOk()) return null;
                throw ServerRefusedException.of(ended, server);
            }
        }
        call.request(1);
        return answer;
    }

    /** Whether {@link #next} would return without blocking. */
    public synchronized boolean hasNext() {
        return !answers.isEmpty() || ended != null || closed;
    }

    /**
     * Waits at most {@code nanos} for {@link #hasNext} to become true.
     *
     * @return false on timeout
     */
    public synchronized boolean awaitNext(long nanos) throws InterruptedException {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            if (hasNext()) return true;
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return false;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        call.cancel("no longer wanted", null);
    }

    private final class Listener extends ClientCall.Listener<R> {
        @Override
        public void onMessage(R answer) {
            synchronized (AnswerStream.this) {
                answers.add(answer);
                AnswerStream.this.notifyAll();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            synchronized (AnswerStream.this) {
                ended = status;
                AnswerStream.this.notifyAll();
            }
        }
    }
}
