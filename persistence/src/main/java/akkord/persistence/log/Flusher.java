package akkord.persistence.log;

import akkord.persistence.log.file.LogFiles;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Forces logs to disk on one thread (group commit). Each round takes all logs with a pending flush: one flush of the
 * {@link WriteAheadLog} serves those with small appends, and the others are forced in place. New requests gather meanwhile.
 * Requests for the same log share one entry, so the queue is bounded by the number
 * of open logs and never rejects a request.
 */
final class Flusher implements AutoCloseable {

    private final Map<OpenLog, CompletableFuture<Long>> waiting = new LinkedHashMap<>();
    private final WriteAheadLog writeAhead;
    private final Thread thread;
    private boolean closed;

    Flusher(WriteAheadLog writeAhead) {
        this.writeAhead = writeAhead;
        this.thread = new Thread(this::run, "akkord-flusher");
        thread.setDaemon(true);
        thread.start();
    }

    /** Completes with the offset up to which {@code log} is durable: {@code upTo} or more, unless it was cut meanwhile. */
    CompletionStage<Long> flush(OpenLog log, long upTo) {
        long flushed = log.flushed.offset();
        if (flushed >= upTo) return CompletableFuture.completedFuture(flushed);
        synchronized (this) {
            if (closed) return CompletableFuture.failedFuture(new IOException("the node is stopping"));
            CompletableFuture<Long> done = waiting.computeIfAbsent(log, first -> new CompletableFuture<>());
            notifyAll();
            return done.minimalCompletionStage();
        }
    }

    /** Flushes a rolled segment in the background, so that the next checkpoint has less to do. */
    void forceSoon(OpenLog log) {
        flush(log, log.state().logEndOffset()).whenComplete((flushed, failed) -> {
            if (failed != null) LogFiles.LOG.warn("{} could not be flushed", log.folder, failed);
        });
    }

    /** The number of logs that wait for a flush. */
    synchronized int queued() {
        return waiting.size();
    }

    private void run() {
        for (Map<OpenLog, CompletableFuture<Long>> round = take(); !round.isEmpty(); round = take()) {
            for (OpenLog log : writeAhead.flush(round.keySet()))
                Objects.requireNonNull(round.remove(log)).complete(log.flushed.offset());
            round.forEach(Flusher::force);
        }
    }

    /**
     * Blocks for the next round of requests; empty only after {@link #close}. Later requests wait for the next round.
     */
    private synchronized Map<OpenLog, CompletableFuture<Long>> take() {
        try {
            while (waiting.isEmpty() && !closed) wait();
        } catch (InterruptedException interrupted) {
            // Not expected. The pending flushes still run.
            closed = true;
        }
        Map<OpenLog, CompletableFuture<Long>> round = new LinkedHashMap<>(waiting);
        waiting.clear();
        return round;
    }

    private static void force(OpenLog log, CompletableFuture<Long> done) {
        try {
            done.complete(log.force());
        } catch (IOException | RuntimeException failed) {
            done.completeExceptionally(failed);
        }
    }

    /** Runs the pending flushes and stops. Does not interrupt the thread, which would close a shared file channel. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
