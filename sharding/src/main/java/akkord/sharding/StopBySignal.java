package akkord.sharding;

import akkord.sharding.node.LastingNode;
import org.jspecify.annotations.Nullable;

/**
 * Turns SIGTERM and SIGINT into an orderly stop with exit code 0. The JVM would exit with 143, so the shutdown hook
 * halts the process itself.
 */
final class StopBySignal {

    private final Thread hook = new Thread(this::stop, "stop");
    private volatile @Nullable LastingNode node;
    private volatile boolean cancelled;

    private StopBySignal() {}

    static StopBySignal install() {
        StopBySignal stop = new StopBySignal();
        Runtime.getRuntime().addShutdownHook(stop.hook);
        return stop;
    }

    /** Registers the node to stop. If the node ends by itself, the process exits with code 1. */
    void running(LastingNode started) {
        node = started;
        started.ended().thenAccept(why -> {
            if (cancelled) return;
            cancelled = true;
            System.err.println("akkord: " + why);
            // exit on a new thread: a thread of the ended node would wait for its own shutdown
            new Thread(() -> System.exit(1), "end").start();
        });
    }

    /** Disables the hook, because the JVM is exiting for another reason with its own exit code. */
    void cancel() {
        cancelled = true;
    }

    private void stop() {
        if (cancelled) return;
        cancelled = true;
        LastingNode running = node;
        // A node that is still starting is ended as if by a crash, which it survives at any point.
        if (running != null) running.stop();
        System.out.flush();
        System.err.flush();
        Runtime.getRuntime().halt(0);
    }
}
