package akkord.sharding.node;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.time.Backoff;
import akkord.sharding.data.DataFolderException;
import akkord.sharding.membership.ClusterJoinException;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts a node that the cluster has removed while it was alive (frozen, starved or cut off). The node restarts in
 * the same process with the same data and ports, so a supervisor sees no exit, and searches for its cluster until it
 * finds it. It ends only if it is stopped, the cluster refuses it, or a component fails.
 */
public final class LastingNode {

    /** The backoff for a node that is removed repeatedly. */
    private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofSeconds(30));

    /** A run of at least this length resets the backoff. */
    private static final Duration LASTING = Duration.ofMinutes(1);

    private static final Duration LOOKS_FOR_ITS_CLUSTER = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(LastingNode.class);

    private final BrokerSettings broker;
    private final Config effective;
    private final Consumer<String> served;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private volatile @Nullable Node node;
    private Duration pause = Duration.ZERO;

    private LastingNode(BrokerSettings broker, Config effective, Consumer<String> served) {
        this.broker = broker;
        this.effective = effective;
        this.served = served;
    }

    /**
     * Like {@link Node#start}, whose exceptions it throws if the first start fails.
     *
     * @param served receives {@link Node#readyLine} after each restart
     */
    public static LastingNode start(
            NodeSettings settings, BrokerSettings broker, Config effective, Consumer<String> served) {
        LastingNode lasting = new LastingNode(broker, effective, served);
        Node first = Node.start(settings, broker, effective);
        lasting.node = first;
        // a non-daemon thread keeps the process alive while the node restarts
        new Thread(() -> lasting.supervise(first), "node").start();
        return lasting;
    }

    /** Null while the node restarts. */
    public @Nullable Node node() {
        return node;
    }

    /** See {@link Node#readyLine}. */
    public String readyLine(Duration sinceStart) {
        Node now = node;
        return now == null ? "" : now.readyLine(sinceStart);
    }

    /** Completes with an error message when the node has ended by itself and will not restart. */
    public CompletionStage<String> ended() {
        return ended;
    }

    /**
     * Stops the node and waits. A node that is still restarting needs no stop, because it survives a crash at any
     * point.
     */
    public void stop() {
        stopping.countDown();
        Node now = node;
        if (now != null) now.stop();
    }

    private void supervise(Node first) {
        try {
            Node living = first;
            while (true) {
                long begunNanos = System.nanoTime();
                living.ended().toCompletableFuture().join();
                if (stopping.getCount() == 0) return;
                node = null;
                living.stop();
                String who = "node " + living.settings().nodeId();
                if (!living.wasRemoved()) {
                    ended.complete(who + " has ended because a part of it failed; the lines above say which");
                    return;
                }
                boolean lasted = System.nanoTime() - begunNanos > LASTING.toNanos();
                pause = lasted ? Duration.ZERO : BACKOFF.after(pause);
                LOG.warn(
                        "the cluster has removed {}, as they could not reach each other for too long: it joins anew{}",
                        who,
                        pause.isZero() ? "" : " in " + pause.toSeconds() + " s");
                living = restart(living.settings());
                if (living == null) return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("the node cannot come back", e);
            ended.complete("the node cannot come back: " + e.getMessage());
        }
    }

    /** Restarts the node. Returns null if it was stopped meanwhile or cannot restart. */
    private @Nullable Node restart(NodeSettings settings) throws InterruptedException {
        NodeSettings patient = settings.withJoinTimeout(LOOKS_FOR_ITS_CLUSTER);
        while (!stopping.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
            long begunNanos = System.nanoTime();
            try {
                Node back = Node.start(patient, broker, effective);
                node = back;
                served.accept(back.readyLine(Duration.ofNanos(System.nanoTime() - begunNanos)));
                return back;
            } catch (DataFolderException e) {
                ended.complete(e.getMessage());
                return null;
            } catch (StartFailedException e) {
                if (isRefused(e)) {
                    ended.complete(e.getMessage());
                    return null;
                }
                pause = BACKOFF.after(pause);
                LOG.warn("{}; tried again in {} s", e.getMessage(), pause.toSeconds());
            }
        }
        return null;
    }

    private static boolean isRefused(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause())
            if (cause instanceof ClusterJoinException join) return join.isRefused();
        return false;
    }
}
