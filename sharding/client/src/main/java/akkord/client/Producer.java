package akkord.client;

import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import io.grpc.Status;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes records, acknowledged by all in-sync replicas. Records that are sent while a request is in flight are batched
 * into the next one. Thread-safe.
 *
 * <p>It is an idempotent producer that writes to each partition's leader, so a retry stores no record twice.
 */
public final class Producer implements AutoCloseable {

    private final Failover cluster;
    private final RecordWriter writer;
    private final SendBuffer buffer = new SendBuffer();
    private final AtomicReference<@Nullable RuntimeException> unreported = new AtomicReference<>();
    private final Thread sender = new Thread(this::writeUntilClosed, "akkord-producer");

    Producer(Failover cluster, RecordWriter writer) {
        this.cluster = cluster;
        this.writer = writer;
        sender.setDaemon(true);
        sender.start();
    }

    /**
     * Buffers a record for sending. Blocks only while 32 MiB of earlier records are unsent.
     *
     * @return completed on the producer's thread, which must not be blocked; fails with a {@link
     *     ServerRefusedException}
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) throws InterruptedException {
        if (!isCallback()) buffer.awaitRoom();
        PendingRecord pending = new PendingRecord(Objects.requireNonNull(record, "record"), new CompletableFuture<>());
        CompletableFuture<RecordMetadata> acknowledgement = pending.acknowledgement()
                .whenComplete((written, failure) -> {
                    if (failure instanceof RuntimeException why) unreported.compareAndSet(null, why);
                });
        buffer.add(pending);
        return acknowledgement;
    }

    /**
     * Waits until every record sent so far is written or has failed.
     *
     * @throws ServerRefusedException the first failure since the last flush, so that none goes unnoticed
     */
    public void flush() throws InterruptedException {
        RuntimeException failure = drain();
        if (failure != null) throw failure;
    }

    /** As {@link #flush}, but returns the failure. */
    @Nullable
    RuntimeException drain() throws InterruptedException {
        if (isCallback()) throw new IllegalStateException("A callback of send() cannot wait for its own producer.");
        buffer.awaitCompleted();
        return unreported.getAndSet(null);
    }

    private boolean isCallback() {
        return Thread.currentThread().equals(sender);
    }

    private void writeUntilClosed() {
        List<PendingRecord> round = List.of();
        try {
            while (true) {
                round = buffer.nextRound();
                if (round.isEmpty()) return;
                write(round);
                round = List.of();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            buffer.close();
            RuntimeException why = new ServerRefusedException(
                    Status.Code.CANCELLED, "The producer has ended before the record was acknowledged.");
            fail(round, why);
            fail(buffer.takeAll(), why);
            writer.close();
            cluster.close();
        }
    }

    private void write(List<PendingRecord> round) throws InterruptedException {
        try {
            writer.write(round);
            buffer.completed(round.size());
        } catch (ServerRefusedException refused) {
            // fail the buffered records too, or each of their rounds would wait out the retry period again
            List<PendingRecord> behind = Servers.isAway(refused) ? buffer.takeAll() : List.of();
            fail(round, refused);
            fail(behind, refused);
        }
    }

    private void fail(List<PendingRecord> records, RuntimeException why) {
        for (PendingRecord pending : records) pending.acknowledgement().completeExceptionally(why);
        buffer.completed(records.size());
    }

    /**
     * Flushes and disconnects. An interrupt ends the wait, and the unacknowledged records fail.
     *
     * @throws ServerRefusedException as {@link #flush}
     */
    @Override
    public void close() {
        buffer.close();
        try {
            flush();
        } catch (InterruptedException interrupted) {
            sender.interrupt();
            Thread.currentThread().interrupt();
            throw new ServerRefusedException(
                    Status.Code.CANCELLED, "The producer was interrupted before all its records were acknowledged.");
        }
    }
}
