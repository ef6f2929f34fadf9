package akkord.protocol.services.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.transaction.TransactionalProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Appends batches with sequence numbers, from transactions and streams, to partitions that this node leads. The batches
 * may be retries.
 */
final class NumberedAppends {

    private final Executor files;
    private final int decompressedBytesMax;

    /** @param files where blocking is allowed @param decompressedBytesMax of one batch */
    NumberedAppends(Executor files, int decompressedBytesMax) {
        this.files = files;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /**
     * Identifies the sender to the partition, so that one producer's batches keep their order whichever path they take.
     */
    private record Writer(long producerId) {}

    /** @param transactionalId empty: they are not part of a transaction */
    CompletableFuture<AppendResult> append(
            LocalPartition to, ByteBuffer batches, String transactionalId, long deadlineMillis) {
        return appendAll(to, batches, transactionalId, deadlineMillis)
                .thenCompose(answer -> mayBePartlyWritten(batches, answer)
                        ? appendEach(to, batches, transactionalId, deadlineMillis)
                        : CompletableFuture.completedFuture(answer));
    }

    /**
     * Whether a failed leader may have replicated only some of the batches, so that they are no longer accepted
     * together.
     */
    private static boolean mayBePartlyWritten(ByteBuffer batches, AppendResult answer) {
        return answer instanceof NotAppended not
                && not.why().code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
                && RecordBatch.sizeInBytes(batches, batches.position()) < batches.remaining();
    }

    /**
     * Appends the batches one by one, up to the first refusal. Reports no base offset, because other producers may
     * write in between.
     */
    private CompletableFuture<AppendResult> appendEach(
            LocalPartition to, ByteBuffer batches, String transactionalId, long deadlineMillis) {
        CompletableFuture<AppendResult> last = CompletableFuture.completedFuture(new Appended(-1, -1, -1));
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            ByteBuffer batch = batches.slice(at, RecordBatch.sizeInBytes(batches, at));
            last = last.thenCompose(before -> before instanceof NotAppended
                    ? CompletableFuture.completedFuture(before)
                    : appendAll(to, batch, transactionalId, deadlineMillis));
        }
        return last.thenApply(answer -> answer instanceof Appended appended
                ? new Appended(-1, appended.logAppendTimeMillis(), appended.logStartOffset())
                : answer);
    }

    private CompletableFuture<AppendResult> appendAll(
            LocalPartition to, ByteBuffer batches, String transactionalId, long deadlineMillis) {
        Writer writer = new Writer(RecordBatch.producerId(batches, batches.position()));
        TransactionalProducer transaction =
                transactionalId.isEmpty() ? null : new TransactionalProducer(transactionalId, true);
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
        // writing moves the buffer's position, and these may be written again
        BatchBytes bytes = BatchBytes.of(batches.duplicate());
        to.actor().tell(new Append(bytes, Acks.ALL, deadlineMillis, writer, transaction, result::complete));
        // Outside of transactions this node numbers the batches itself, and compaction may have removed the stored
        // records.
        if (transaction == null) return result;
        return result.thenCompose(answer -> answer instanceof Appended appended && isRepeated(batches, appended)
                ? CompletableFuture.supplyAsync(() -> checked(to, batches, appended), files)
                : CompletableFuture.completedFuture(answer));
    }

    /** Whether the batches were duplicates: the partition stamped them with the next offset but reports another. */
    private static boolean isRepeated(ByteBuffer batches, Appended appended) {
        return appended.baseOffset() >= 0
                && appended.baseOffset() != RecordBatch.baseOffset(batches, batches.position());
    }

    /**
     * Checks that a duplicate has the stored records, so that a client that reuses a transaction position for another
     * request gets an error instead of losing it.
     */
    private AppendResult checked(LocalPartition at, ByteBuffer sent, Appended appended) {
        LogReader log = at.view().log();
        if (log == null) return appended;
        LogAnswer<Boolean> isSame = LogAnswer.of(at, () -> isSame(log, sent, appended.baseOffset()));
        // If the stored records cannot be read any more, trust the duplicate check.
        if (!(isSame instanceof LogAnswer.Given<Boolean> given) || given.value()) return appended;
        return new NotAppended(new Refusal(
                ErrorCode.INVALID_REQUEST,
                "another request was written at this place of the transaction: give each the transaction as the answer to the"
                        + " one before had it"));
    }

    private boolean isSame(LogReader log, ByteBuffer sent, long baseOffset) throws IOException {
        try (LogSlice slice = log.read(baseOffset, Long.MAX_VALUE, sent.remaining(), true);
                DecodingPermit permit = DecodingPermit.openForTwo()) {
            ByteBuffer there = ByteBuffer.allocate(slice.length());
            slice.copyTo(there);
            BatchReader written = new BatchReader(there.flip(), decompressedBytesMax, BatchReader.Filter.NONE, permit);
            BatchReader again =
                    new BatchReader(sent.duplicate(), decompressedBytesMax, BatchReader.Filter.NONE, permit);
            while (again.next() && written.next()) {
                boolean isSame = Objects.equals(again.key(), written.key())
                        && Objects.equals(again.value(), written.value())
                        && again.headers().equals(written.headers());
                if (!isSame) return false;
            }
            return true;
        }
    }
}
