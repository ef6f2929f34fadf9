package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FencingToken;
import akkord.protocol.producer.WriteLine;
import akkord.protocol.time.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of all connections of a node. Each partition has one batch under way, which keeps the order; the writes that
 * arrive meanwhile share the next one. A refused record fails only its own write. The callers check rights, and bound and count
 * what waits. This is the shell around one {@link WriteLine} for each busy partition. Any thread.
 *
 * @param <S> what the gate needs to know about a write's sender
 */
public final class Appender<S> {

    /** Stores one batch, and returns its first offset, or -1 if that is unknown. */
    public interface Store {
        CompletionStage<Long> append(TopicPartition partition, List<LogRecord> records);

        /** A store that supports fencing asks the fence before each attempt. */
        default CompletionStage<Long> append(TopicPartition partition, List<LogRecord> records, Fence fence) {
            return append(partition, records);
        }
    }

    /** Stops a write whose sender has lost the right to write, as while its node was frozen. */
    public interface Fence {
        Fence NONE = isRetry -> completedFuture(Optional.empty());

        /** Returns the token that the leader is to check, if any. Fails to give up the write. */
        CompletionStage<Optional<FencingToken>> permit(boolean isRetry);
    }

    /** Returns the writes of a batch that may be stored now, after it has failed or postponed the others. If it fails itself, so does the batch. */
    public interface Gate<S> {
        CompletionStage<List<Write<S>>> admit(TopicPartition partition, List<Write<S>> batch);

        /** Returns the records to store for an admitted write, one for each of its own. */
        default List<LogRecord> records(Write<S> write) {
            return write.records();
        }

        /** Estimates by how much {@link #records} enlarges a write. */
        default long addedBytes(TopicPartition partition, S sender) {
            return 0;
        }

        /** Returns a timer that bounds the next batch's wait for the senders of a stored batch, or null for no wait (decision 121). */
        default @Nullable CompletableFuture<Void> linger(TopicPartition partition, long batchNanos) {
            return null;
        }

        /** The {@link Fence} of an admitted batch, which can only fail as a whole. */
        default Fence fence(TopicPartition partition, List<Write<S>> batch) {
            return Fence.NONE;
        }
    }

    /** Gets the offset of a write's last record, or -1 if that is unknown. It runs before the partition's next batch begins. */
    public interface Callback {
        void completed(long offset, @Nullable Throwable failure);
    }

    /** What happens to the writes behind a batch that has failed for another reason than its records. */
    public enum AfterFailure {
        TRY_WAITING,
        FAIL_WAITING
    }

    public record Write<S>(S sender, List<LogRecord> records, Callback callback) {

        public void fail(Throwable why) {
            callback.completed(-1, why);
        }
    }

    private final Store store;
    private final Gate<S> gate;
    private final long batchBytesMax;
    private final AfterFailure afterFailure;
    private final Executor executor;

    /** A line is used only inside the map's compute methods, which lock it. */
    private final Map<TopicPartition, WriteLine<Write<S>>> lines = new ConcurrentHashMap<>();

    /** The timers of the lines that wait for more writes. */
    private final Map<TopicPartition, CompletableFuture<Void>> lingering = new ConcurrentHashMap<>();

    public Appender(Store store, Gate<S> gate, long batchBytesMax, AfterFailure afterFailure, Executor executor) {
        this.store = store;
        this.gate = gate;
        this.batchBytesMax = batchBytesMax;
        this.afterFailure = afterFailure;
        this.executor = executor;
    }

    /** Queues records, which stay together in one batch. */
    public void append(TopicPartition partition, S sender, List<LogRecord> records, Callback callback) {
        long bytes = LogRecord.storedBytes(records) + gate.addedBytes(partition, sender);
        lines.compute(partition, (same, busy) -> {
            WriteLine<Write<S>> line = busy == null ? new WriteLine<>(batchBytesMax) : busy;
            line.add(new Write<>(sender, records, callback), bytes);
            // On another thread, so that the caller's next writes can join the batch.
            if (busy == null || (!line.expectsMore() && lingering.remove(partition) != null))
                executor.execute(() -> writeNext(partition));
            return line;
        });
    }

    /** Makes the last writes of a batch the next batch. Only for the gate, while it admits the earlier ones. */
    public void postpone(TopicPartition partition, List<Write<S>> rest) {
        withLine(partition, line -> line.postpone(rest));
    }

    private void writeNext(TopicPartition partition) {
        List<Write<S>> batch = new ArrayList<>();
        lines.compute(partition, (same, line) -> batch.addAll(line.next()) ? line : null);
        if (batch.isEmpty()) return;
        long startNanos = System.nanoTime();
        completedFuture(batch).thenCompose(all -> gate.admit(partition, all)).whenComplete((admitted, failure) -> {
            if (failure == null) write(partition, admitted, startNanos);
            else executor.execute(() -> finish(partition, batch, -1, failure, startNanos));
        });
    }

    private void write(TopicPartition partition, List<Write<S>> batch, long startNanos) {
        completedFuture(-1L)
                .thenCompose(unknown -> batch.isEmpty()
                        ? completedFuture(unknown)
                        : store.append(partition, records(batch), gate.fence(partition, batch)))
                .whenCompleteAsync(
                        (first, failure) -> finish(partition, batch, failure == null ? first : -1, failure, startNanos),
                        executor);
    }

    private List<LogRecord> records(List<Write<S>> batch) {
        List<LogRecord> records = new ArrayList<>(batch.size());
        for (Write<S> write : batch) records.addAll(gate.records(write));
        return records;
    }

    private void finish(
            TopicPartition partition,
            List<Write<S>> batch,
            long firstOffset,
            @Nullable Throwable failure,
            long startNanos) {
        CompletableFuture<Void> timer = failure == null ? gate.linger(partition, System.nanoTime() - startNanos) : null;
        if (timer != null) withLine(partition, line -> line.expect(batch.size()));
        try {
            long end = firstOffset;
            for (Write<S> write : failure == null ? batch : failed(partition, batch, failure)) {
                end += write.records.size();
                write.callback.completed(
                        firstOffset < 0 ? -1 : end - 1, failure == null ? null : Stages.cause(failure));
            }
        } finally {
            if (timer == null) writeNext(partition);
            else linger(partition, timer);
        }
    }

    /** Delays the next batch until the expected writes have arrived, the batch is full, or the timer fires. */
    private void linger(TopicPartition partition, CompletableFuture<Void> timer) {
        withLine(partition, line -> {
            if (line.expectsMore()) lingering.put(partition, timer);
            else executor.execute(() -> writeNext(partition));
        });
        timer.thenRun(() -> {
            if (lingering.remove(partition, timer)) writeNext(partition);
        });
    }

    private void withLine(TopicPartition partition, Consumer<WriteLine<Write<S>>> action) {
        lines.compute(partition, (same, line) -> {
            action.accept(line);
            return line;
        });
    }

    private List<Write<S>> failed(TopicPartition partition, List<Write<S>> batch, Throwable failure) {
        boolean refusesRecord = CallFailure.of(failure).refusesRecord();
        if (!refusesRecord && afterFailure == AfterFailure.TRY_WAITING) return batch;
        List<Write<S>> failed = new ArrayList<>();
        withLine(partition, line -> failed.addAll(refusesRecord ? line.refused(batch) : line.abandon(batch)));
        return failed;
    }
}
