package akkord.protocol.services.mirror.core;

import akkord.protocol.batch.CopiedBatches;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.DecodingPermit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares the batches of a mirrored log with its source's, record by record. It ignores what a copy changes: leader epochs, the range
 * of producer ids, empty batches, and the bodies of markers. Each side compacts by itself, so in a compacted topic a record that only
 * one side has is no difference. Use an instance for one comparison.
 */
public final class LogComparison {

    private final boolean compacted;
    private final int decompressedBytesMax;

    private long equalRecords;
    private long compactedRecords;
    private boolean matched;
    private long differenceOffset = -1;
    private String difference = "";

    public LogComparison(boolean compacted, int decompressedBytesMax) {
        this.compacted = compacted;
        this.decompressedBytesMax = decompressedBytesMax;
    }

    /** Compares the whole batches that begin below {@code below} and end above {@code from}. Neither side may lack one of them. */
    public LogComparison compare(ByteBuffer here, ByteBuffer source, long from, long below) {
        Iterator<ByteBuffer> ours = withRecords(here, from, below);
        Iterator<ByteBuffer> theirs = withRecords(source, from, below);
        ByteBuffer own = next(ours);
        ByteBuffer other = next(theirs);
        while ((own != null || other != null) && !differs()) {
            if (own != null && (other == null || last(own) < base(other))) {
                onOneSide(base(own), RecordBatch.isControl(own, 0) ? 0 : RecordBatch.recordCount(own, 0), "here");
                own = next(ours);
            } else if (other != null && (own == null || last(other) < base(own))) {
                onOneSide(
                        base(other),
                        RecordBatch.isControl(other, 0) ? 0 : RecordBatch.recordCount(other, 0),
                        "at the source");
                other = next(theirs);
            } else if (own != null && other != null) {
                compareBatch(own, other);
                own = next(ours);
                other = next(theirs);
            }
        }
        return this;
    }

    public boolean differs() {
        return differenceOffset >= 0;
    }

    /** Whether some record or marker is on both sides, and nothing differs. */
    public boolean matches() {
        return matched && !differs();
    }

    /** Empty unless the logs differ. */
    public String difference() {
        return difference;
    }

    /** Negative unless the logs differ. */
    long differenceOffset() {
        return differenceOffset;
    }

    public long equalRecords() {
        return equalRecords;
    }

    public long compactedRecords() {
        return compactedRecords;
    }

    private static Iterator<ByteBuffer> withRecords(ByteBuffer batches, long from, long below) {
        List<ByteBuffer> found = new ArrayList<>();
        for (int at = batches.position(); at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at)) {
            if (RecordBatch.baseOffset(batches, at) >= below) break;
            if (RecordBatch.recordCount(batches, at) > 0 && RecordBatch.lastOffset(batches, at) >= from)
                found.add(batches.slice(at, RecordBatch.sizeInBytes(batches, at)));
        }
        return found.iterator();
    }

    private static @Nullable ByteBuffer next(Iterator<ByteBuffer> batches) {
        return batches.hasNext() ? batches.next() : null;
    }

    private static long base(ByteBuffer batch) {
        return RecordBatch.baseOffset(batch, 0);
    }

    private static long last(ByteBuffer batch) {
        return RecordBatch.lastOffset(batch, 0);
    }

    private void onOneSide(long offset, int records, String where) {
        if (compacted) compactedRecords += records;
        else differ(offset, "has a record only " + where);
    }

    private void differ(long offset, String how) {
        differenceOffset = offset;
        difference = "offset " + offset + " " + how;
    }

    private void compareBatch(ByteBuffer own, ByteBuffer other) {
        if (base(own) != base(other)
                || last(own) != last(other)
                || !hasSameProducer(own, other)
                || CopiedBatches.isMarker(own, 0) != CopiedBatches.isMarker(other, 0)) {
            differ(Math.min(base(own), base(other)), "begins another batch than at the source");
        } else if (CopiedBatches.isMarker(own, 0)) {
            if (CopiedBatches.commits(own, 0) == CopiedBatches.commits(other, 0)
                    && RecordBatch.maxTimestamp(own, 0) == RecordBatch.maxTimestamp(other, 0)) matched = true;
            else differ(base(own), "has another transaction marker than at the source");
        } else if (hasSameBytes(own, other)) {
            matched = true;
            equalRecords += RecordBatch.recordCount(own, 0);
        } else {
            try (DecodingPermit permit = DecodingPermit.openForTwo()) {
                compareRecords(
                        new BatchReader(own, decompressedBytesMax, BatchReader.Filter.NONE, permit),
                        new BatchReader(other, decompressedBytesMax, BatchReader.Filter.NONE, permit));
            } catch (IOException unreadable) {
                differ(
                        base(own),
                        "begins a batch that differs from the source's and cannot be read: " + unreadable.getMessage());
            }
        }
    }

    private static boolean hasSameProducer(ByteBuffer own, ByteBuffer other) {
        return CopiedBatches.producerId(RecordBatch.producerId(own, 0))
                        == CopiedBatches.producerId(RecordBatch.producerId(other, 0))
                && RecordBatch.producerEpoch(own, 0) == RecordBatch.producerEpoch(other, 0)
                && RecordBatch.baseSequence(own, 0) == RecordBatch.baseSequence(other, 0);
    }

    private static boolean hasSameBytes(ByteBuffer own, ByteBuffer other) {
        return RecordBatch.recordCount(own, 0) == RecordBatch.recordCount(other, 0)
                && RecordBatch.compressionCodec(own, 0) == RecordBatch.compressionCodec(other, 0)
                && RecordBatch.baseTimestamp(own, 0) == RecordBatch.baseTimestamp(other, 0)
                && RecordBatch.maxTimestamp(own, 0) == RecordBatch.maxTimestamp(other, 0)
                && own.duplicate()
                        .position(RecordBatch.HEADER_BYTES)
                        .equals(other.duplicate().position(RecordBatch.HEADER_BYTES));
    }

    private void compareRecords(BatchReader own, BatchReader other) throws IOException {
        boolean hasOwn = own.next();
        boolean hasOther = other.next();
        while ((hasOwn || hasOther) && !differs()) {
            if (hasOwn && (!hasOther || own.offset() < other.offset())) {
                onOneSide(own.offset(), 1, "here");
                hasOwn = own.next();
            } else if (!hasOwn || other.offset() < own.offset()) {
                onOneSide(other.offset(), 1, "at the source");
                hasOther = other.next();
            } else {
                compareRecord(own, other);
                hasOwn = own.next();
                hasOther = other.next();
            }
        }
    }

    private void compareRecord(BatchReader own, BatchReader other) throws IOException {
        if (own.timestampMillis() != other.timestampMillis())
            differ(own.offset(), "has another timestamp than at the source");
        else if (!Objects.equals(own.key(), other.key())) differ(own.offset(), "has another key than at the source");
        else if (!Objects.equals(own.value(), other.value()))
            differ(own.offset(), "has another value than at the source");
        else if (!own.headers().equals(other.headers())) differ(own.offset(), "has other headers than at the source");
        else {
            matched = true;
            equalRecords++;
        }
    }
}
