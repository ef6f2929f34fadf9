package akkord.sharding.client;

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

/** The nodes that a client may ask: those it was told, and those it has learned of from them. */
public final class Servers {

    /** Longer than a cluster takes to begin anew. */
    private static final Duration SEARCH_AT_MOST = Duration.ofMinutes(2);

    private static final long PAUSE_MILLIS = 500;
    private static final Duration REMARK_EVERY = Duration.ofSeconds(10);

    /** Of several nodes one may be frozen. */
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);

    /** A conversation with one node, which can be gone on with at another one. */
    @FunctionalInterface
    public interface Conversation {
        /** @return null when all is said; else why it goes no further for now, empty if that is not worth a word */
        @Nullable
        String with(AkkordClient node) throws InterruptedException;
    }

    private final Set<ServerAddress> known;
    private final Function<ServerAddress, AkkordClient> connect;
    private final CountDownLatch ended = new CountDownLatch(1);
    private boolean remarked;
    private long lastRemark;

    public Servers(List<ServerAddress> told, Function<ServerAddress, AkkordClient> connect) {
        this.known = new LinkedHashSet<>(told);
        this.connect = connect;
    }

    /**
     * The first one that answers.
     *
     * @throws ServerRefusedException none does; what the last one said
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

    /** Adds the nodes that this one knows. */
    public void learn(AkkordClient node) throws InterruptedException {
        DescribeClusterRequest request = DescribeClusterRequest.getDefaultInstance();
        List<NodeDescription> nodes = (known.size() == 1
                        ? node.call(Methods.DESCRIBE_CLUSTER, request)
                        : node.call(Methods.DESCRIBE_CLUSTER, request, ANSWER_WITHIN))
                .getNodesList();
        for (NodeDescription other : nodes)
            if (other.getGrpcPort() > 0) known.add(new ServerAddress(other.getHost(), other.getGrpcPort()));
    }

    /** Goes on with another node whenever one goes away, until all is said or {@link #end} is called. */
    public void follow(Conversation conversation, @Nullable PrintWriter remarks) throws InterruptedException {
        AkkordClient node = any();
        while (true) {
            String why;
            try (AkkordClient present = node) {
                why = conversation.with(present);
            } catch (ServerRefusedException lost) {
                if (isEnded()) return;
                if (!mayGoOn(lost)) throw lost;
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

    /** It may answer and still know nothing of the others, or be frozen. */
    public void askLast(ServerAddress address) {
        known.remove(address);
        known.add(address);
    }

    /** Where one thing stays wrong for long, every attempt would say so. */
    private void remark(PrintWriter remarks, String what) {
        long now = System.nanoTime();
        if (remarked && now - lastRemark < REMARK_EVERY.toNanos()) return;
        remarked = true;
        lastRemark = now;
        remarks.println("akkord: " + what);
        remarks.flush();
    }

    /** Null once {@link #end} was called. */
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

    /** Nothing is gone on with any more. Any thread. */
    public void end() {
        ended.countDown();
    }

    private boolean isEnded() {
        return ended.getCount() == 0;
    }

    /** Another one than {@code lost}, which is closed; waits for one, and rethrows {@code why} unless that helps. */
    public AkkordClient instead(AkkordClient lost, ServerRefusedException why) throws InterruptedException {
        if (!mayGoOn(why)) throw why;
        lost.close();
        askLast(lost.server());
        AkkordClient next = search();
        if (next == null) throw why;
        return next;
    }

    /** A stream ends when its token does. The search for a node shows the present credentials, and fails if those are bad too. */
    private static boolean mayGoOn(ServerRefusedException why) {
        return isAway(why) || why.code() == Status.Code.UNAUTHENTICATED;
    }

    public static boolean isAway(ServerRefusedException refused) {
        return refused.code() == Status.Code.UNAVAILABLE || refused.code() == Status.Code.DEADLINE_EXCEEDED;
    }
}
