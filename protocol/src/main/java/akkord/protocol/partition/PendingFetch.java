package akkord.protocol.partition;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A fetch that waits on a set of partitions and is completed once: when enough bytes have come on all of
 * them together, when something about one of them changed, or when its owner's deadline passes.
 * Any thread.
 */
public final class PendingFetch {

    private final AtomicLong bytesMissing;
    private final AtomicBoolean done = new AtomicBoolean();
    private final Runnable onReady;

    /**
     * @param minBytes the fetch completes when this many bytes have been offered
     * @param onReady runs once, on the completing thread; must not block
     */
    public PendingFetch(long minBytes, Runnable onReady) {
        this.bytesMissing = new AtomicLong(minBytes);
        this.onReady = onReady;
    }

    /**
     * Asks the partition to offer the bytes that become readable after {@code seen}, and to complete this fetch on any
     * other change.
     */
    public void awaitRecords(LocalPartition partition, PartitionView seen) {
        partition.actor().tell(new PartitionCommand.AwaitRecords(this, seen.highWatermark(), seen.leaderEpoch()));
    }

    /** Like {@link #awaitRecords}, but records of open transactions are not offered. */
    public void awaitCommitted(LocalPartition partition, PartitionView seen) {
        partition.actor().tell(new PartitionCommand.AwaitCommitted(this, seen.lastStableOffset(), seen.leaderEpoch()));
    }

    /** Completes this fetch when records have arrived from the object store. */
    public void awaitRemote(CompletionStage<?> ready) {
        ready.thenRun(this::complete);
    }

    /** {@code bytes} more can be read. */
    public void offer(long bytes) {
        if (!done.get() && bytesMissing.addAndGet(-bytes) <= 0) complete();
    }

    /** Enough waited: something changed, or the deadline has passed. */
    public void complete() {
        if (done.compareAndSet(false, true)) onReady.run();
    }

    /** Whether the fetch has completed, so that partitions can drop it. */
    public boolean isDone() {
        return done.get();
    }
}
