package akkord.actors.partition.append;

import akkord.actors.partition.core.Preparation;
import akkord.actors.partition.core.TransactionRefusals;
import akkord.actors.partition.core.WrittenAppend;
import akkord.persistence.log.producers.ProducerOrder;
import akkord.persistence.log.producers.ProducerTable;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.AppendResult.RecordFault;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.Reply;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One append while the replica processes it. It guarantees that the producer is answered once and the memory is
 * released once, so cleanup code need not know how far it got. Each refusal is recorded, so that the producer's later
 * batches are not written before its retry.
 */
public final class PendingAppend implements Reply<AppendResult> {

    private static final Logger LOG = LoggerFactory.getLogger(PendingAppend.class);

    private final Append append;
    private final @Nullable ProducerOrder order;
    private final long producerId;
    private final short producerEpoch;
    private final int baseSequence;
    private final boolean inTransaction;
    private int transaction = TransactionNumber.NONE;
    private ByteBuffer bytes;
    private boolean answered;
    private boolean released;
    private TopicTraffic traffic = TopicTraffic.UNREPORTED;

    /** For an append that will only be refused. */
    public PendingAppend(Append append) {
        this(append, null);
    }

    /**
     * Reads the producer fields at once, because the buffer may be released before the append is refused. Tolerates a
     * missing header; such an append is refused later.
     */
    public PendingAppend(Append append, @Nullable ProducerOrder order) {
        this.append = append;
        this.order = order;
        this.bytes = append.batches().buffer();
        boolean hasHeader = bytes != null && bytes.remaining() >= RecordBatch.HEADER_BYTES;
        this.producerId = hasHeader ? RecordBatch.producerId(bytes, bytes.position()) : RecordBatch.NO_PRODUCER_ID;
        this.producerEpoch = hasHeader ? RecordBatch.producerEpoch(bytes, bytes.position()) : -1;
        this.baseSequence = hasHeader ? RecordBatch.baseSequence(bytes, bytes.position()) : -1;
        this.inTransaction = hasHeader && RecordBatch.isTransactional(bytes, bytes.position());
    }

    public ByteBuffer bytes() {
        return bytes;
    }

    public long producerId() {
        return producerId;
    }

    /** Counts the append in the topic's metrics, and later its failure. */
    public PendingAppend countedIn(TopicTraffic ofTopic) {
        traffic = ofTopic;
        traffic.add(TopicTraffic.Count.PRODUCES, 1);
        return this;
    }

    public short producerEpoch() {
        return producerEpoch;
    }

    /** The transactional producer; null if the request named none. */
    @Nullable
    public TransactionalProducer transactional() {
        return append.transaction();
    }

    /** Whether its records are to be part of a transaction. */
    public boolean isInTransaction() {
        return inTransaction;
    }

    /** The coordinator has added this partition to transaction {@code number}. */
    public void joined(int number) {
        transaction = number;
    }

    /** Runs off the actor's thread. Meanwhile the actor may only send the response. */
    Preparation.Outcome prepare(Preparation preparation, long nowMillis) {
        try {
            return preparation.run(bytes, nowMillis);
        } catch (RuntimeException | Error unexpected) {
            LOG.error("batches could not be prepared", unexpected);
            return new Preparation.Outcome.Refused(
                    new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "the append failed: " + unexpected), List.of());
        } finally {
            release();
        }
    }

    /** Replaces the original batches, which have been released. */
    public void prepared(ByteBuffer batches) {
        bytes = batches;
    }

    public Acks acks() {
        return append.acks();
    }

    /** Checks the batches against the log's producer state, and stages them there if they are valid. */
    public ProducerVerdict judge(ProducerTable producers, int leaderEpoch, long nowMillis) {
        if (order == null) throw new IllegalStateException("nothing is written here");
        return order.judge(producers, bytes, transaction, append.connection(), leaderEpoch, nowMillis);
    }

    public WrittenAppend writtenAt(long baseOffset, long endOffset, long logAppendTimeMillis) {
        return new WrittenAppend(
                baseOffset,
                endOffset,
                bytes().remaining(),
                logAppendTimeMillis,
                append.acks(),
                append.deadlineMillis(),
                this);
    }

    @Override
    public void send(AppendResult answer) {
        if (answered) return;
        answered = true;
        // as in Kafka, a change of leader is no failure
        if (answer instanceof NotAppended not && not.why().code() != ErrorCode.NOT_LEADER_OR_FOLLOWER)
            traffic.add(TopicTraffic.Count.FAILED_PRODUCES, 1);
        if (answer instanceof NotAppended && order != null)
            order.refused(producerId, producerEpoch, baseSequence, append.connection());
        try {
            append.replyTo().send(answer);
        } catch (RuntimeException broken) {
            // An exception in one producer's callback must not affect other producers.
            LOG.error("the answer to an append could not be delivered", broken);
        }
    }

    public void refuse(Refusal why) {
        send(new NotAppended(why));
    }

    /** Refuses with the error code mapped for a transactional producer. */
    public void refuseInTransaction(Refusal why) {
        TransactionalProducer producer = append.transaction();
        refuse(producer == null ? why : TransactionRefusals.of(why, producer.joins()));
    }

    public void refuse(Refusal why, List<RecordFault> records) {
        send(new NotAppended(why, records));
    }

    /** Refuses because of an unexpected exception. */
    public void fail(Throwable cause) {
        refuse(new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, "the append failed: " + cause));
    }

    public void release() {
        if (released) return;
        released = true;
        try {
            append.batches().release().run();
        } catch (RuntimeException broken) {
            LOG.error("could not release the memory of an append", broken);
        }
    }
}
