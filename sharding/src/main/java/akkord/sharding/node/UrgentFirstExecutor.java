package akkord.sharding.node;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs tasks on the threads of another executor, urgent ones first, and each kind in the order of arrival. Any thread. */
final class UrgentFirstExecutor extends AbstractExecutorService {

    /** After this many urgent tasks an ordinary one runs, so that none starves. */
    static final int URGENT_IN_A_ROW_MAX = 64;

    private final ExecutorService threads;
    private final Predicate<Runnable> isUrgent;
    private final Runnable runNext = this::runNext;
    private final Queue<Runnable> urgent = new ArrayDeque<>();
    private final Queue<Runnable> ordinary = new ArrayDeque<>();
    private int urgentInARow;

    UrgentFirstExecutor(ExecutorService threads, Predicate<Runnable> isUrgent) {
        this.threads = threads;
        this.isUrgent = isUrgent;
    }

    /** Each task gives the threads one turn, which runs whichever task is first by then. */
    @Override
    public void execute(Runnable task) {
        Queue<Runnable> queue = isUrgent.test(task) ? urgent : ordinary;
        synchronized (this) {
            queue.add(task);
        }
        try {
            threads.execute(runNext);
        } catch (RejectedExecutionException shutDown) {
            if (withdraw(queue, task)) throw shutDown;
        }
    }

    private synchronized boolean withdraw(Queue<Runnable> queue, Runnable task) {
        return queue.remove(task);
    }

    private void runNext() {
        Runnable task = next();
        if (task != null) task.run();
    }

    private synchronized @Nullable Runnable next() {
        boolean isOrdinaryDue = urgent.isEmpty() || urgentInARow >= URGENT_IN_A_ROW_MAX;
        if (isOrdinaryDue && !ordinary.isEmpty()) {
            urgentInARow = 0;
            return ordinary.poll();
        }
        urgentInARow = ordinary.isEmpty() ? 0 : urgentInARow + 1;
        return urgent.poll();
    }

    @Override
    public void shutdown() {
        threads.shutdown();
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        threads.shutdownNow();
        List<Runnable> notRun = new ArrayList<>(urgent);
        notRun.addAll(ordinary);
        urgent.clear();
        ordinary.clear();
        return notRun;
    }

    @Override
    public boolean isShutdown() {
        return threads.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return threads.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return threads.awaitTermination(timeout, unit);
    }
}
