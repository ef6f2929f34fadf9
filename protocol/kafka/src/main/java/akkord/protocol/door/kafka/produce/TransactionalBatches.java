package akkord.protocol.door.kafka.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Validates the transactional batches of a Produce request and maps partition errors to the request's version. */
final class TransactionalBatches {

    /** Producers of every version know only INVALID_PRODUCER_EPOCH here. */
    private static final TransactionErrors ERRORS = new TransactionErrors(Integer.MAX_VALUE, 11);

    /** The first version in which producing adds the partition to the transaction (KIP-890). */
    private static final int JOINS_FROM = 12;

    /** Why a request is refused as a whole. */
    record Problem(Errors why, String sentence) {}

    private TransactionalBatches() {}

    /** Null where the request names no transactional id. */
    static @Nullable TransactionalProducer producer(ProduceRequestData request, short version) {
        return request.transactionalId() == null
                ? null
                : new TransactionalProducer(request.transactionalId(), version >= JOINS_FROM);
    }

    /** Null if the request is valid. Transactional batches need a transactional id; other batches may come with one. */
    static @Nullable Problem problem(ProduceRequestData request) {
        ByteBuffer first = null;
        for (TopicProduceData topic : request.topicData())
            for (PartitionProduceData data : topic.partitionData()) {
                ByteBuffer batch = data.records() instanceof MemoryRecords records ? records.buffer() : null;
                if (batch == null || !isTransactional(batch)) continue;
                if (first == null) first = batch;
                Problem problem = problem(request.transactionalId(), first, batch);
                if (problem != null) return problem;
            }
        return null;
    }

    static boolean isTransactional(ByteBuffer batch) {
        return batch.remaining() >= RecordBatch.HEADER_BYTES && RecordBatch.isTransactional(batch, batch.position());
    }

    private static @Nullable Problem problem(@Nullable String transactionalId, ByteBuffer first, ByteBuffer batch) {
        if (transactionalId == null)
            return new Problem(
                    Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    "a batch belongs to a transaction, but the request names no transactional id");
        if (transactionalId.isEmpty()) return new Problem(Errors.INVALID_REQUEST, "a transactional id is not empty");
        boolean isOfOne =
                RecordBatch.producerId(batch, batch.position()) == RecordBatch.producerId(first, first.position())
                        && RecordBatch.producerEpoch(batch, batch.position())
                                == RecordBatch.producerEpoch(first, first.position());
        return isOfOne
                ? null
                : new Problem(
                        Errors.INVALID_PRODUCER_ID_MAPPING,
                        "the batches of a transaction come from several producers, or epochs of one");
    }

    static AppendResult forVersion(short version, AppendResult result) {
        return result instanceof NotAppended refused
                ? new NotAppended(ERRORS.known(refused.why(), version), refused.records())
                : result;
    }
}
