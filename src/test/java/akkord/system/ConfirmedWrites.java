package akkord.system;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes numbered messages through one door, one at a time, and notes those that were confirmed. After an error it takes the next node. */
final class ConfirmedWrites implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConfirmedWrites.class);
    private static final Duration PAUSE = Duration.ofMillis(40);
    private static final Duration PAUSE_AFTER_AN_ERROR = Duration.ofMillis(500);

    @FunctionalInterface
    interface Connection {
        /** Connects to that node, and calls {@link ConfirmedWrites#writeEach}. */
        void open(RunningNode node, ConfirmedWrites writes) throws Exception;
    }

    @FunctionalInterface
    interface Write {
        /** Returns only if the message is confirmed. */
        void send(String message) throws Exception;
    }

    final String door;
    final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sent = new AtomicInteger();
    private volatile int lastConfirmed;
    private volatile boolean isRunning = true;

    ConfirmedWrites(String door, RunningCluster cluster, int nodes, Connection connection) {
        this.door = door;
        Thread thread = new Thread(() -> run(cluster, nodes, connection), "writes through " + door);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(RunningCluster cluster, int nodes, Connection connection) {
        for (int attempt = 0; isRunning; attempt++) {
            try {
                connection.open(cluster.node(1 + attempt % nodes), this);
            } catch (Exception | AssertionError unconfirmed) {
                LOG.debug("a write through {} has failed: {}", door, unconfirmed.toString());
                Pause.of(PAUSE_AFTER_AN_ERROR);
            }
        }
    }

    void writeEach(Write write) throws Exception {
        while (isRunning) {
            int number = sent.incrementAndGet();
            write.send(door + "-" + number);
            if (isRunning) confirmed.add(door + "-" + number);
            lastConfirmed = number;
            Pause.of(PAUSE);
        }
    }

    /** Waits until so many messages have been sent from now on, and the last of them is confirmed. */
    void awaitProgress(int messages, Duration within) {
        int goal = sent.get() + messages;
        Eventually.holds("writes through " + door + " are confirmed", within, () -> lastConfirmed >= goal);
    }

    @Override
    public void close() {
        isRunning = false;
    }
}
