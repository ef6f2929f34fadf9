package akkord.client;

import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Writes records that become readable together or not at all, and each once, whichever node goes away. A transaction is always
 * open: a commit or abort begins the next. Used by one thread.
 *
 * <p>After a {@link ServerRefusedException}, abort. If that is refused with {@code FAILED_PRECONDITION}, the transaction has
 * timed out or another producer has taken the transactional id: close this one.
 */
public final class TransactionalProducer implements AutoCloseable {

    private final Failover cluster;
    private final RoundWriter writer;
    private final Producer producer;
    private boolean hasWritten;

    TransactionalProducer(Failover cluster, RoundWriter writer, String transactionalId, Duration timeout)
            throws InterruptedException {
        BeginTransactionRequest begin = BeginTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                // keeps an earlier attempt that a slow node delivers late from fencing this producer
                .setSender(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .setTimeoutMs(Math.toIntExact(timeout.toMillis()))
                .build();
        writer.continueIn(cluster.call(TransactionsMethods.BEGIN, begin).getTransaction());
        this.cluster = cluster;
        this.writer = writer;
        this.producer = new Producer(cluster, writer);
    }

    /** Like {@link Producer#send}. The result may be ignored: a failed record makes the commit fail. */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) throws InterruptedException {
        hasWritten = true;
        return producer.send(record);
    }

    /**
     * Commits the transaction, which makes its records readable.
     *
     * @throws ServerRefusedException with {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED} the outcome is unknown; call
     *     again to learn it
     */
    public void commit() throws InterruptedException {
        CommitTransactionRequest commit =
                CommitTransactionRequest.newBuilder().setTransaction(flushed()).build();
        begin(cluster.call(TransactionsMethods.COMMIT, commit).getNext());
    }

    /**
     * Commits the records together with the offsets of all that {@code source} has polled.
     *
     * @return false if the consumer has lost its partitions meanwhile: the transaction is aborted, and the group reads the records again
     */
    public boolean commit(GroupConsumer source) throws InterruptedException {
        if (source.hasLostPositions() || !addOffsets(source)) {
            abort(source);
            return false;
        }
        commit();
        source.committed();
        return true;
    }

    private boolean addOffsets(GroupConsumer source) throws InterruptedException {
        CommitTransactionOffsetsRequest offsets = source.offsetsIn(flushed());
        if (offsets.getPositionsCount() == 0) return true;
        hasWritten = true;
        try {
            writer.continueIn(
                    cluster.call(TransactionsMethods.COMMIT_OFFSETS, offsets).getTransaction());
            return true;
        } catch (ServerRefusedException refused) {
            // if the producer itself is fenced, the abort that follows reports that
            if (refused.code() != Status.Code.FAILED_PRECONDITION) throw refused;
            return false;
        }
    }

    /** Discards the records. */
    public void abort() throws InterruptedException {
        begin(cluster.call(TransactionsMethods.ABORT, abortRequest()).getNext());
    }

    /** Discards the records, and rewinds {@code source} to its committed offsets. */
    public void abort(GroupConsumer source) throws InterruptedException {
        source.rewind();
        abort();
    }

    private AbortTransactionRequest abortRequest() throws InterruptedException {
        producer.drain();
        return AbortTransactionRequest.newBuilder()
                .setTransaction(writer.transaction())
                .build();
    }

    /** Flushes. The sender thread is idle afterwards, so the calling thread may use the writer and the connection. */
    private Transaction flushed() throws InterruptedException {
        producer.flush();
        writer.checkTransaction();
        return writer.transaction();
    }

    private void begin(Transaction next) {
        writer.continueIn(next);
        hasWritten = false;
    }

    /** Aborts the open transaction without retries. If that fails, the transaction timeout aborts it later. */
    @Override
    public void close() {
        try {
            if (hasWritten) {
                AbortTransactionRequest abort = abortRequest();
                cluster.node().call(TransactionsMethods.ABORT, abort);
            }
        } catch (ServerRefusedException refused) {
            Failover.LOG.log(Level.INFO, "The open transaction was not aborted: {0}", refused.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            hasWritten = false;
            producer.close();
        }
    }
}
