package akkord.protocol.services.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.producer.ProducerCore;
import akkord.protocol.producer.ProducerEffect;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.time.SteadyTime;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes a client's requests outside of transactions as an idempotent producer, so that they are stored once and in order when a
 * leader changes. This is the shell around one {@link ProducerCore} for each partition. Any thread.
 */
final class StreamProducer {

    private static final short NO_EPOCH = -1;
    private static final int NO_SEQUENCE = -1;
    private static final int BLOCK_PARTITIONS = 64;

    private final long id;
    private final Duration pause;
    private final Map<TopicPartition, ProducerCore<Write>> cores = new ConcurrentHashMap<>();
    /** The next epochs of dropped cores, in {@link #block blocks}. */
    private final Map<TopicPartition, short[]> epochs = new ConcurrentHashMap<>();

    private volatile boolean exhausted;

    private record Write(
            ByteBuffer batches,
            Supplier<CompletableFuture<AppendResult>> attempt,
            CompletableFuture<AppendResult> result) {}

    /** @param id an unused producer id @param pause between the retries of a request */
    StreamProducer(long id, Duration pause) {
        this.id = id;
        this.pause = pause;
    }

    /**
     * @param batches their producer id, epoch and sequence numbers are set before each attempt
     * @param deadlineMillis by {@link SteadyTime}
     * @param attempt sends the batches once, without blocking
     * @return never fails
     */
    CompletableFuture<AppendResult> append(
            TopicPartition to,
            ByteBuffer batches,
            long deadlineMillis,
            Supplier<CompletableFuture<AppendResult>> attempt) {
        Write write = new Write(batches, attempt, new CompletableFuture<>());
        while (true) {
            ProducerCore<Write> core = cores.computeIfAbsent(to, this::newCore);
            if (handle(to, core, () -> core.append(write, recordCount(batches), deadlineMillis))) return write.result;
        }
    }

    /** Whether the epochs of some partition are used up, so that its requests are no longer retried. */
    boolean isExhausted() {
        return exhausted;
    }

    /** The number of partitions that it keeps state for. A block of those that have refused it counts as one. */
    int partitionCount() {
        return cores.size() + epochs.size();
    }

    /**
     * Attempts start under the lock, which keeps their order. Callbacks run after it, because they may call this class again.
     *
     * @return false if the core has been dropped, and got no event
     */
    private boolean handle(TopicPartition to, ProducerCore<Write> core, Supplier<List<ProducerEffect<Write>>> event) {
        List<Runnable> callbacks = new ArrayList<>(1);
        synchronized (core) {
            if (!core.equals(cores.get(to))) return false;
            for (ProducerEffect<Write> effect : event.get()) {
                if (effect instanceof ProducerEffect.Send<Write> send) {
                    CompletableFuture<AppendResult> response = attempt(send);
                    callbacks.add(() -> response.thenAccept(result ->
                            handle(to, core, () -> core.responded(send.request(), result, SteadyTime.millis()))));
                } else if (effect instanceof ProducerEffect.Complete<Write> complete) {
                    callbacks.add(() -> complete.payload().result.complete(complete.result()));
                } else if (effect instanceof ProducerEffect.Pause<Write> wait) {
                    CompletableFuture.delayedExecutor(wait.millis(), TimeUnit.MILLISECONDS)
                            .execute(() -> handle(to, core, core::pauseEnded));
                }
            }
            if (core.isExhausted()) exhausted = true;
            dropIfRefused(to, core);
        }
        callbacks.forEach(Runnable::run);
        return true;
    }

    /** Keeps only the epoch after a refusal. Leaders limit the producers that they accept, but nothing limits the refused ones. */
    private void dropIfRefused(TopicPartition to, ProducerCore<Write> core) {
        short unused = core.unusedEpoch();
        if (unused < 0) return;
        short[] next = epochs.computeIfAbsent(block(to), first -> new short[BLOCK_PARTITIONS]);
        next[Math.floorMod(to.partition(), BLOCK_PARTITIONS)] = unused;
        cores.remove(to);
    }

    private ProducerCore<Write> newCore(TopicPartition to) {
        short[] next = epochs.get(block(to));
        return new ProducerCore<>(
                pause.toMillis(), next == null ? 0 : next[Math.floorMod(to.partition(), BLOCK_PARTITIONS)]);
    }

    private static TopicPartition block(TopicPartition of) {
        return new TopicPartition(of.topic(), Math.floorDiv(of.partition(), BLOCK_PARTITIONS));
    }

    private CompletableFuture<AppendResult> attempt(ProducerEffect.Send<Write> send) {
        Write write = send.request().payload();
        CompletableFuture<AppendResult> response;
        try {
            number(write.batches, send.epoch(), send.baseSequence());
            response = write.attempt.get();
        } catch (RuntimeException unexpected) {
            response = CompletableFuture.failedFuture(unexpected);
        }
        return response.exceptionally(failure -> new NotAppended(GrpcStatuses.refusal(failure)));
    }

    private void number(ByteBuffer batches, short epoch, int baseSequence) {
        int sequence = baseSequence;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            if (epoch < 0) RecordBatch.setProducer(batches, at, RecordBatch.NO_PRODUCER_ID, NO_EPOCH, NO_SEQUENCE);
            else RecordBatch.setProducer(batches, at, id, epoch, sequence);
            sequence = (sequence + RecordBatch.recordCount(batches, at)) & Integer.MAX_VALUE;
        }
    }

    private static int recordCount(ByteBuffer batches) {
        int records = 0;
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
            records += RecordBatch.recordCount(batches, at);
        return records;
    }
}
