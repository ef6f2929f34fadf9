package akkord.actors.partition.core;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.codec.Recompression;
import akkord.protocol.config.TopicCompression;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AppendResult.RecordFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Processes batches that cannot be stored as received: checks the records of compressed batches, and recompresses
 * batches whose codec differs from the topic's {@code compression.type}. This is CPU-heavy, so it runs off the
 * partition's thread. Thread-safe; it does not modify its input.
 */
public final class Preparation {

    private final TopicPartition partition;
    private final RecordRules rules;
    private final int decompressedBytesMax;
    private final int readableBytesMax;
    private final int maxMessageBytes;
    private final boolean isQueue;
    private final @Nullable Recompression recompression;

    Preparation(TopicPartition partition, TopicSettings settings, int decompressedBytesMax, int readableBytesMax) {
        this.partition = partition;
        this.rules = new RecordRules(settings);
        this.decompressedBytesMax = decompressedBytesMax;
        this.readableBytesMax = readableBytesMax;
        this.maxMessageBytes = settings.maxMessageBytes();
        this.isQueue = settings.isQueue();
        BatchCompression target = codec(settings.compressionType());
        this.recompression =
                target == null ? null : new Recompression(target, settings.compressionLevel(), decompressedBytesMax);
    }

    public sealed interface Outcome {

        /** The same records, from position to limit. */
        record Prepared(ByteBuffer batches) implements Outcome {}

        /** @param records the invalid records, if the error concerns single records */
        record Refused(Refusal why, List<RecordFault> records) implements Outcome {}
    }

    /** Whether the whole, checked batch at {@code at} has to go through {@link #run}. */
    boolean isNeeded(ByteBuffer batches, int at, long nowMillis) {
        if (recompression != null && recompression.changes(batches, at)) return true;
        return RecordBatch.compressionCodec(batches, at) != 0 && rules.lookAtRecords(batches, at, nowMillis);
    }

    /** @param batches whole, validated batches from position to limit */
    public Outcome run(ByteBuffer batches, long nowMillis) {
        List<ByteBuffer> prepared = new ArrayList<>();
        try (DecodingPermit permit = DecodingPermit.open()) {
            for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
                if (!isNeeded(batches, at, nowMillis)) {
                    prepared.add(copy(batches.slice(at, RecordBatch.sizeInBytes(batches, at))));
                    continue;
                }
                ByteBuffer plain = Recompression.plainRecords(batches, at, decompressedBytesMax, permit);
                RecordRules.Verdict flaw = rules.check(batches, at, plain, 0, plain.limit(), nowMillis);
                if (flaw != null) return refused(flaw.code(), flaw.sentence(), flaw.records());
                if (isTooLargeUncompressed(plain))
                    return refused(
                            ErrorCode.MESSAGE_TOO_LARGE,
                            "a record batch of " + (RecordBatch.HEADER_BYTES + plain.limit())
                                    + " bytes, uncompressed, is larger than max.message.bytes, which is "
                                    + maxMessageBytes,
                            List.of());
                ByteBuffer batch = rewritten(batches, at, plain);
                int deliverableBytes = permit.batchBytesMax(readableBytesMax);
                if (RecordBatch.compressionCodec(batch, 0) != 0)
                    deliverableBytes = permit.readableBytesMax(readableBytesMax);
                if (isQueue && plain.limit() > deliverableBytes)
                    return refused(
                            ErrorCode.MESSAGE_TOO_LARGE,
                            "a queue cannot deliver a compressed batch of " + plain.limit() + " bytes; the limit is "
                                    + deliverableBytes
                                    + " (akkord.grpc.batch-decompressed-size-max, and an eighth of the heap)",
                            List.of());
                if (rules.lacksMaxTimestamp(batch, 0)) RecordRules.addMaxTimestamp(batch, 0, plain, 0, plain.limit());
                prepared.add(batch);
            }
        } catch (BatchTooLargeException tooLarge) {
            return refused(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    tooLarge.getMessage() + " (akkord.partition.decompressed-batch-bytes-max)",
                    List.of());
        } catch (IOException unreadable) {
            return refused(ErrorCode.INVALID_RECORD, String.valueOf(unreadable.getMessage()), List.of());
        }
        return new Outcome.Prepared(joined(prepared));
    }

    /**
     * Checked before the batch is rewritten, which would take its size a second time. A queue's limit always applies to the
     * uncompressed size, because the nodes decompress its batches to deliver them.
     */
    private boolean isTooLargeUncompressed(ByteBuffer plain) {
        boolean isStoredPlain = recompression != null && recompression.target() == BatchCompression.NONE;
        return (isQueue || isStoredPlain) && plain.limit() > maxMessageBytes - RecordBatch.HEADER_BYTES;
    }

    private ByteBuffer rewritten(ByteBuffer batches, int at, ByteBuffer plain) {
        return recompression != null && recompression.changes(batches, at)
                ? recompression.rewrite(batches, at, plain)
                : copy(batches.slice(at, RecordBatch.sizeInBytes(batches, at)));
    }

    /** Needed because the request's buffer is released after preparation. */
    private static ByteBuffer copy(ByteBuffer batch) {
        return ByteBuffer.allocate(batch.remaining()).put(batch).flip();
    }

    private static ByteBuffer joined(List<ByteBuffer> batches) {
        if (batches.size() == 1) return batches.get(0);
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(all::put);
        return all.flip();
    }

    private Outcome refused(ErrorCode code, String what, List<RecordFault> records) {
        return new Outcome.Refused(new Refusal(code, "not appended to " + partition + ": " + what), records);
    }

    private static @Nullable BatchCompression codec(TopicCompression type) {
        return switch (type) {
            case PRODUCER -> null;
            case UNCOMPRESSED -> BatchCompression.NONE;
            case GZIP -> BatchCompression.GZIP;
            case SNAPPY -> BatchCompression.SNAPPY;
            case LZ4 -> BatchCompression.LZ4;
            case ZSTD -> BatchCompression.ZSTD;
        };
    }
}
