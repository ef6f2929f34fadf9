package akkord.protocol.services.produce;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordNumbers;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.partition.Acks;
import java.nio.ByteBuffer;

/**
 * Checks the batches of one stream as far as the door relies on them; the partition checks the rest. Throws a {@link
 * RefusedException} for a fault. Used by one request at a time.
 */
final class ProducedBatches {

    private static final int CODEC_MAX = BatchCompression.ZSTD.ordinal();

    /** A client numbers the records of all its batches alike, so only the first batch with several records is opened. */
    private boolean numbersRecordsRightly;

    /** Returns a writable copy of one partition's batches, after checking their headers and checksums. */
    ByteBuffer checked(PartitionBatches sent, Acks acks) {
        ByteBuffer batches = ByteBuffer.wrap(sent.getBatches().toByteArray());
        if (!batches.hasRemaining()) throw invalid(sent, "there is no record batch");
        for (int at = 0; at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            // Numbering and compressing compute a new checksum, which must not cover up damage.
            BatchFault fault = BatchCheck.fault(batches, at, batches.limit());
            if (fault != null) throw invalid(sent, "a batch is refused because " + fault.sentence());
            if (RecordBatch.isTransactional(batches, at))
                throw invalid(sent, "a batch belongs to a transaction; write those with Producer");
            if (RecordBatch.producerId(batches, at) != RecordBatch.producerId(batches, 0))
                throw invalid(sent, "the batches have several producer ids");
            checkRecordNumbers(sent, batches, at);
        }
        if (RecordBatch.producerId(batches, 0) >= 0 && acks != Acks.ALL)
            throw new RefusedException(ErrorCode.INVALID_REQUIRED_ACKS, "batches with a producer id need ACKS_ALL");
        return batches;
    }

    private void checkRecordNumbers(PartitionBatches sent, ByteBuffer batches, int at) {
        if (numbersRecordsRightly
                || RecordBatch.recordCount(batches, at) < 2
                || RecordBatch.compressionCodec(batches, at) > CODEC_MAX) return;
        try {
            numbersRecordsRightly = RecordNumbers.areCounted(batches.slice(at, RecordBatch.sizeInBytes(batches, at)));
        } catch (DamagedBatchException unreadable) {
            throw invalid(sent, String.valueOf(unreadable.getMessage()));
        }
        if (!numbersRecordsRightly) throw invalid(sent, "the second record of a batch has not the offset delta 1");
    }

    /** Compresses those of the checked batches that are uncompressed. */
    static ByteBuffer compressed(ByteBuffer batches, BatchCompression codec) {
        if (codec == BatchCompression.NONE) return batches;
        ByteBuffer all = ByteBuffer.allocate(batches.limit());
        for (int at = 0; at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
            all.put(codec.ifSmaller(batches.slice(at, RecordBatch.sizeInBytes(batches, at))));
        return all.flip();
    }

    private static RefusedException invalid(PartitionBatches sent, String what) {
        return new RefusedException(ErrorCode.INVALID_RECORD, "partition " + sent.getPartition() + ": " + what);
    }
}
