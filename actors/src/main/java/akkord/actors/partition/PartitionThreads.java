package akkord.actors.partition;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ThreadPoolExecutorConfigurator;
import akkord.protocol.partition.EventLoops;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The executor of partition actors. An actor woken from an {@link EventLoops event loop} runs on that loop's thread,
 * after the loop has read its sockets. That saves a thread switch, and requests that were read together are written
 * together. All other work runs in a thread pool, as does work that may block ({@link BlockingMessages}).
 *
 * <p>A slow disk would stall all clients of a loop. After a run longer than {@code event-loop.turn-max}, partitions use
 * only the pool for {@code event-loop.pause}.
 */
public final class PartitionThreads extends ExecutorServiceConfigurator {

    /** The number of partitions that wait for a pool thread. */
    private static final AtomicInteger MESSAGES_THAT_MAY_BLOCK = new AtomicInteger();

    private static final ThreadLocal<Boolean> ON_LOOP = ThreadLocal.withInitial(() -> false);

    private final ThreadPoolExecutorConfigurator own;
    private final long turnNanosMax;
    private final long pauseNanos;

    /** Called by Akka, for the dispatcher that names this class as its executor. */
    public PartitionThreads(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.own = new ThreadPoolExecutorConfigurator(config.getConfig("thread-pool-executor"), prerequisites);
        this.turnNanosMax = config.getDuration("event-loop.turn-max").toNanos();
        this.pauseNanos = config.getDuration("event-loop.pause").toNanos();
    }

    /** Whether the calling partition is running on an event loop's thread. */
    static boolean onEventLoop() {
        return ON_LOOP.get();
    }

    /** Sends all new work to the pool, until {@link #blockingMessageHasThread} is called. */
    static void blockingMessageWaits() {
        MESSAGES_THAT_MAY_BLOCK.incrementAndGet();
    }

    static void blockingMessageHasThread() {
        MESSAGES_THAT_MAY_BLOCK.decrementAndGet();
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        ExecutorServiceFactory pools = own.createExecutorServiceFactory(id, threads);
        return () -> new LoopsFirst(pools.createExecutorService(), turnNanosMax, pauseNanos);
    }

    /** Runs on the caller's event loop if it has one, else in a pool. */
    static final class LoopsFirst extends AbstractExecutorService {

        private final ExecutorService pool;
        private final long turnNanosMax;
        private final long pauseNanos;
        private volatile long heldUpAtNanos;
        private volatile boolean heldUp;

        LoopsFirst(ExecutorService pool, long turnNanosMax, long pauseNanos) {
            this.pool = pool;
            this.turnNanosMax = turnNanosMax;
            this.pauseNanos = pauseNanos;
        }

        @Override
        public void execute(Runnable turn) {
            Executor loop = EventLoops.here();
            if (loop == null || MESSAGES_THAT_MAY_BLOCK.get() > 0 || isPausing()) {
                pool.execute(turn);
                return;
            }
            try {
                loop.execute(() -> run(turn));
            } catch (RejectedExecutionException stopped) {
                pool.execute(turn);
            }
        }

        private void run(Runnable turn) {
            long begunNanos = System.nanoTime();
            ON_LOOP.set(true);
            try {
                turn.run();
            } finally {
                ON_LOOP.set(false);
                long nowNanos = System.nanoTime();
                if (nowNanos - begunNanos > turnNanosMax) {
                    heldUpAtNanos = nowNanos;
                    heldUp = true;
                }
            }
        }

        private boolean isPausing() {
            if (!heldUp) return false;
            heldUp = System.nanoTime() - heldUpAtNanos < pauseNanos;
            return heldUp;
        }

        @Override
        public void shutdown() {
            pool.shutdown();
        }

        @Override
        public List<Runnable> shutdownNow() {
            return pool.shutdownNow();
        }

        @Override
        public boolean isShutdown() {
            return pool.isShutdown();
        }

        @Override
        public boolean isTerminated() {
            return pool.isTerminated();
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            return pool.awaitTermination(timeout, unit);
        }
    }
}
