package akkord.protocol.services.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.FencingToken;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.producer.WriteLine;
import akkord.protocol.producer.WriteRounds;
import akkord.protocol.time.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of all connections of a node. Each partition has one batch under way, which keeps the order; the writes that
 * arrive meanwhile share the next one. A refused record fails only its own write. The callers check rights, and bound and count
 * what waits. This is the shell around one {@link WriteLine} for each busy partition, and the topics' {@link WriteRounds}. Any thread.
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

        /** Whether and for what a partition delays its next batch after a slow one. */
        default Linger linger(String topic) {
            return Linger.NEVER;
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

    /** What a partition's next batch waits for (decision 121). */
    public enum Linger {
        NEVER,
        /** For the topic's other batches. */
        FOR_BATCHES,
        /** For those, and then for the next writes of their senders. */
        FOR_SENDERS
    }

    /** Measures batches, and ends their waits. */
    interface Clock {
        long nanos();

        void after(long nanos, Runnable task);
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
    private final Clock clock;

    /** A line is used only inside the map's compute methods, which lock it. */
    private final Map<TopicPartition, WriteLine<Write<S>>> lines = new ConcurrentHashMap<>();

    /** Only topics whose batches linger now have rounds. They are locked as the lines are, after a line. */
    private final Map<String, WriteRounds<TopicPartition>> rounds = new ConcurrentHashMap<>();

    public Appender(Store store, Gate<S> gate, long batchBytesMax, AfterFailure afterFailure, Executor executor) {
        this(store, gate, batchBytesMax, afterFailure, executor, new Clock() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public void after(long nanos, Runnable task) {
                CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, EventLoops.hereOr(executor))
                        .execute(task);
            }
        });
    }

    Appender(Store store, Gate<S> gate, long batchBytesMax, AfterFailure afterFailure, Executor executor, Clock clock) {
        this.clock = clock;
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
            boolean hasRounds =
                    withRounds(partition.topic(), own -> own.arrived(partition, busy == null, line.hasRoom()));
            // On another thread, so that the caller's next writes can join the batch.
            if (busy == null && !hasRounds) executor.execute(() -> writeNext(partition));
            return line;
        });
    }

    /** Makes the last writes of a batch the next batch. Only for the gate, while it admits the earlier ones. */
    public void postpone(TopicPartition partition, List<Write<S>> rest) {
        withLine(partition, line -> line.postpone(rest));
    }

    private void writeNext(TopicPartition partition) {
        List<Write<S>> batch = new ArrayList<>();
        lines.compute(partition, (same, line) -> {
            if (batch.addAll(line.next())) return line;
            withRounds(partition.topic(), own -> own.skipped(partition));
            return null;
        });
        if (batch.isEmpty()) return;
        long startNanos = clock.nanos();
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
        long batchNanos = failure == null ? clock.nanos() - startNanos : 0;
        Linger linger = WriteRounds.isSlow(batchNanos) ? gate.linger(partition.topic()) : Linger.NEVER;
        if (linger != Linger.NEVER) beginRounds(partition, linger == Linger.FOR_SENDERS ? batch.size() : 0);
        try {
            long end = firstOffset;
            for (Write<S> write : failure == null ? batch : failed(partition, batch, failure)) {
                end += write.records.size();
                write.callback.completed(
                        firstOffset < 0 ? -1 : end - 1, failure == null ? null : Stages.cause(failure));
            }
        } finally {
            if (!endInRounds(partition, batchNanos)) writeNext(partition);
        }
    }

    private void beginRounds(TopicPartition partition, int expectedWrites) {
        String topic = partition.topic();
        rounds.compute(topic, (same, busy) -> {
            WriteRounds<TopicPartition> own = busy == null ? new WriteRounds<>(new RoundEffects(topic)) : busy;
            own.ending(partition, expectedWrites);
            return own;
        });
    }

    /** False if the topic has no rounds, and the caller must start the next batch. */
    private boolean endInRounds(TopicPartition partition, long batchNanos) {
        if (!rounds.containsKey(partition.topic())) return false;
        boolean[] hasRounds = {false};
        withLine(
                partition,
                line -> hasRounds[0] =
                        withRounds(partition.topic(), own -> own.ended(partition, batchNanos, line.hasRoom())));
        return hasRounds[0];
    }

    /** Returns whether the topic had rounds. */
    private boolean withRounds(String topic, Consumer<WriteRounds<TopicPartition>> event) {
        if (!rounds.containsKey(topic)) return false;
        boolean[] hadRounds = {false};
        rounds.computeIfPresent(topic, (same, own) -> {
            hadRounds[0] = true;
            event.accept(own);
            return own.isIdle() ? null : own;
        });
        return hadRounds[0];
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

    private final class RoundEffects implements WriteRounds.Effects<TopicPartition> {
        private final String topic;

        RoundEffects(String topic) {
            this.topic = topic;
        }

        /** In one task, so that the batches can share their requests. */
        @Override
        public void leave(List<TopicPartition> partitions) {
            executor.execute(() -> partitions.forEach(Appender.this::writeNext));
        }

        @Override
        public void startTimer(long nanos, Object round) {
            clock.after(nanos, () -> withRounds(topic, own -> own.timedOut(round)));
        }
    }
}
