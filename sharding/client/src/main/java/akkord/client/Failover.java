package akkord.client;

import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection to some node of the cluster, replaced when that node goes away. Used by one thread at a time. */
final class Failover implements AutoCloseable {

    static final System.Logger LOG = System.getLogger("akkord.client");

    /** The response timeout: slightly longer than a node waits for replicas or for a new leader. */
    static final Duration ANSWER_WITHIN = Duration.ofSeconds(35);

    private static final long RETRY_PAUSE_MILLIS = 200;

    /** How often the node list is refreshed. All initially known nodes may be replaced while a client runs. */
    private static final Duration LEARN_EVERY = Duration.ofSeconds(30);

    private final Servers servers;
    private final Duration retryFor;
    private @Nullable AkkordClient node;
    private @Nullable Deadline giveUp;
    private Deadline learnAgain = Deadline.after(LEARN_EVERY);
    private boolean hasReauthenticated;
    private boolean closed;

    /** Connects immediately and tries each address once, so that a wrong address or password fails fast. */
    Failover(Servers servers, Duration retryFor) throws InterruptedException {
        this.servers = servers;
        this.retryFor = retryFor;
        this.node = servers.any();
    }

    AkkordClient node() throws InterruptedException {
        if (closed) throw new IllegalStateException("This client is closed.");
        if (node == null) node = servers.any();
        return node;
    }

    /** Refreshes the node list if that is due. Call it only where an interrupt loses no data. */
    void refreshNodes() throws InterruptedException {
        if (node == null || !learnAgain.isOver()) return;
        try {
            servers.learn(node);
        } catch (ServerRefusedException refused) {
            LOG.log(Level.DEBUG, "The nodes are asked for again later: {0}", refused.getMessage());
        }
        learnAgain = Deadline.after(LEARN_EVERY);
    }

    /** Makes a call with retries, so the call must be safe to repeat. */
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws InterruptedException {
        refreshNodes();
        while (true) {
            try {
                R answer = node().call(method, request);
                succeeded();
                return answer;
            } catch (ServerRefusedException refused) {
                failed(refused);
            }
        }
    }

    /** Ends an outage: the next failure gets the full retry period. */
    void succeeded() {
        hasReauthenticated = false;
        giveUp = null;
    }

    /**
     * Prepares a retry, on another node if there is one.
     *
     * @throws ServerRefusedException {@code why}, if the error is not retriable or the retry period is over
     */
    void failed(ServerRefusedException why) throws InterruptedException {
        // a stream ends when its token expires; the next call gets a new token
        if (why.code() == Status.Code.UNAUTHENTICATED && !hasReauthenticated) {
            hasReauthenticated = true;
            return;
        }
        boolean isAway = Servers.isAway(why);
        if (isAway) disconnect();
        if (isAway && giveUp == null) {
            LOG.log(Level.INFO, "Trying again: {0}", why.getMessage());
            giveUp = Deadline.after(retryFor);
        }
        if (!isAway || giveUp == null || giveUp.isOver()) {
            giveUp = null;
            throw why;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE_MILLIS);
    }

    /** Waits for the next response on a stream that has an outstanding request. */
    static <R> R awaitAnswer(AnswerStream<?, R> stream) throws InterruptedException {
        return awaitAnswer(stream, ANSWER_WITHIN);
    }

    static <R> R awaitAnswer(AnswerStream<?, R> stream, Duration within) throws InterruptedException {
        if (!stream.awaitNext(within.toNanos()))
            throw new ServerRefusedException(
                    Status.Code.DEADLINE_EXCEEDED, "The node has not answered for " + within.toSeconds() + " s.");
        R answer = stream.next();
        if (answer == null) throw new ServerRefusedException(Status.Code.UNAVAILABLE, "The node has ended the stream.");
        return answer;
    }

    /** Like {@link #awaitAnswer}, for a stream that may be idle. Returns null on timeout. */
    static <R> @Nullable R pollAnswer(AnswerStream<?, R> stream, long nanos) throws InterruptedException {
        return stream.hasNext() || stream.awaitNext(nanos) ? awaitAnswer(stream) : null;
    }

    private void disconnect() {
        if (node == null) return;
        servers.askLast(node.server());
        node.close();
        node = null;
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
