package akkord.protocol.partition;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Marks the event loop threads that serve the sockets of clients and other replicas. Such a loop may run the partition
 * work that it causes itself, which saves waking another thread.
 */
public final class EventLoops {

    private static final ThreadLocal<@Nullable Executor> HERE = new ThreadLocal<>();

    private EventLoops() {}

    /**
     * Registers the loop. Call it on the loop's own thread.
     *
     * @param loop runs tasks on this thread, after the current one
     */
    public static void carriesWork(Executor loop) {
        if (HERE.get() == null) HERE.set(loop);
    }

    /** The loop whose thread this is; null on any other thread. */
    public static @Nullable Executor here() {
        return HERE.get();
    }
}
