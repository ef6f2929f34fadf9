package akkord.sharding.client;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.NodeDescription;
import io.grpc.Status;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The nodes that a client can connect to: the configured ones, and those it has discovered through them. */
public final class Servers {

    /** Longer than a cluster takes to re-form. */
    private static final Duration SEARCH_AT_MOST = Duration.ofMinutes(2);

    private static final long PAUSE_MILLIS = 500;
    private static final Duration REMARK_EVERY = Duration.ofSeconds(10);

    /** The timeout per node when several are known, because one of them may be frozen. */
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);

    /** An exchange with one node that can be resumed on another. */
    @FunctionalInterface
    public interface Conversation {
        /**
         * @return null when finished; otherwise the reason to resume on another node, empty if it need not be printed
         */
        @Nullable
        String with(AkkordClient node) throws InterruptedException;
    }

    private final Set<ServerAddress> known;
    private final Function<ServerAddress, AkkordClient> connect;
    private final CountDownLatch ended = new CountDownLatch(1);
    private boolean remarked;
    private long lastRemark;

    public Servers(List<ServerAddress> initial, Function<ServerAddress, AkkordClient> connect) {
        this.known = new LinkedHashSet<>(initial);
        this.connect = connect;
    }

    /**
     * Connects to the first node that responds.
     *
     * @throws ServerRefusedException the last node's error, if none responds
     */
    public AkkordClient any() throws InterruptedException {
        ServerRefusedException last = null;
        for (ServerAddress address : List.copyOf(known)) {
            AkkordClient node = connect.apply(address);
            try {
                learn(node);
                return node;
            } catch (ServerRefusedException refused) {
                node.close();
                if (!isAway(refused)) throw refused;
                last = refused;
            } catch (InterruptedException interrupted) {
                node.close();
                throw interrupted;
            }
        }
        throw java.util.Objects.requireNonNull(last, "no server");
    }

    /** Adds the cluster's nodes, as reported by {@code node}. */
    public void learn(AkkordClient node) throws InterruptedException {
        DescribeClusterRequest request = DescribeClusterRequest.getDefaultInstance();
        List<NodeDescription> nodes = (known.size() == 1
                        ? node.call(ClusterMethods.DESCRIBE, request)
                        : node.call(ClusterMethods.DESCRIBE, request, ANSWER_WITHIN))
                .getNodesList();
        for (NodeDescription other : nodes)
            if (other.getGrpcPort() > 0) known.add(new ServerAddress(other.getHost(), other.getGrpcPort()));
    }

    /**
     * Runs the conversation, failing over to another node whenever one goes away, until it finishes or {@link #end} is
     * called.
     */
    public void follow(Conversation conversation, @Nullable PrintWriter remarks) throws InterruptedException {
        AkkordClient node = any();
        while (true) {
            String why;
            try (AkkordClient present = node) {
                why = conversation.with(present);
            } catch (ServerRefusedException lost) {
                if (isEnded()) return;
                if (!canFailOver(lost)) throw lost;
                why = String.valueOf(lost.getMessage());
            }
            if (why == null || isEnded()) return;
            askLast(node.server());
            AkkordClient next = search();
            if (next == null) return;
            if (remarks != null && !why.isEmpty()) remark(remarks, "going on with " + next.server() + ": " + why);
            node = next;
        }
    }

    /**
     * Moves an address to the end of the list. Its node may be frozen, or may respond while cut off from the others.
     */
    public void askLast(ServerAddress address) {
        known.remove(address);
        known.add(address);
    }

    /** Prints a remark, rate-limited so that a lasting failure is not reported on every attempt. */
    private void remark(PrintWriter remarks, String what) {
        long now = System.nanoTime();
        if (remarked && now - lastRemark < REMARK_EVERY.toNanos()) return;
        remarked = true;
        lastRemark = now;
        remarks.println("akkord: " + what);
        remarks.flush();
    }

    /** Retries until a node responds. Returns null once {@link #end} was called. */
    private @Nullable AkkordClient search() throws InterruptedException {
        long end = System.nanoTime() + SEARCH_AT_MOST.toNanos();
        while (!ended.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            try {
                return any();
            } catch (ServerRefusedException none) {
                if (!isAway(none) || System.nanoTime() - end > 0) throw none;
            }
        }
        return null;
    }

    /** Stops all further failover. Thread-safe. */
    public void end() {
        ended.countDown();
    }

    private boolean isEnded() {
        return ended.getCount() == 0;
    }

    /** Closes {@code lost} and waits for a node that responds. Rethrows {@code why} if failover cannot help. */
    public AkkordClient instead(AkkordClient lost, ServerRefusedException why) throws InterruptedException {
        if (!canFailOver(why)) throw why;
        lost.close();
        askLast(lost.server());
        AkkordClient next = search();
        if (next == null) throw why;
        return next;
    }

    /**
     * UNAUTHENTICATED is retried because a stream ends when its token expires. The reconnect uses the current
     * credentials, and fails if those are invalid too.
     */
    private static boolean canFailOver(ServerRefusedException why) {
        return isAway(why) || why.code() == Status.Code.UNAUTHENTICATED;
    }

    public static boolean isAway(ServerRefusedException refused) {
        return refused.code() == Status.Code.UNAVAILABLE || refused.code() == Status.Code.DEADLINE_EXCEEDED;
    }
}
