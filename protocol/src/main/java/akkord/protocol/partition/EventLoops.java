package akkord.protocol.partition;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Marks the event loop threads that serve the sockets of clients and other replicas. Such a loop may run the partition
 * work that it causes itself, which saves waking another thread.
 */
public final class EventLoops {

    private static final ThreadLocal<@Nullable Executor> HERE = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable Executor> OF_DOOR = new ThreadLocal<>();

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

    /** As {@link #carriesWork}, for the loop of an optional door. It also runs the tasks of {@link #ofDoorOr}. */
    public static void carriesDoorWork(Executor loop) {
        carriesWork(loop);
        OF_DOOR.set(loop);
    }

    /**
     * Returns an executor for tasks that do not block. A task from an optional door's loop stays on that loop. The loops of the Kafka port
     * take none, because replication would wait for them: their tasks go to the door's loop that has used the executor last, which is
     * cheaper to wake than a thread of the pool. Any other task goes to the pool.
     */
    public static Executor ofDoorOr(Executor pool) {
        AtomicReference<@Nullable Executor> last = new AtomicReference<>();
        return task -> {
            Executor own = OF_DOOR.get();
            if (own != null && !own.equals(last.get())) last.set(own);
            execute(own == null && HERE.get() != null ? last.get() : own, pool, task);
        };
    }

    /** Returns an executor for the loop whose thread this is now. The pool stands in on any other thread, and once that loop has stopped. */
    public static Executor hereOr(Executor pool) {
        Executor loop = HERE.get();
        return task -> execute(loop, pool, task);
    }

    private static void execute(@Nullable Executor loop, Executor pool, Runnable task) {
        try {
            (loop == null ? pool : loop).execute(task);
        } catch (RejectedExecutionException stopped) {
            pool.execute(task);
        }
    }
}
