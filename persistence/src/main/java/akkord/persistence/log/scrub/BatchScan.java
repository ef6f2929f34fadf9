package akkord.persistence.log.scrub;

import akkord.protocol.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongToIntFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of a segment and compares each with its checksum, in as little memory as it is given, however large the
 * batches are. Each read begins, and the buffer ends, at a multiple of {@link #ALIGNMENT_BYTES}: so files can be read that
 * bypass the page cache.
 */
public final class BatchScan {

    /** The block size for direct I/O. */
    public static final int ALIGNMENT_BYTES = 4096;

    @FunctionalInterface
    public interface Source {

        /** Reads on into {@code target}, from {@code position} of the file; -1 where that ends. */
        int read(ByteBuffer target, long position) throws IOException;
    }

    /**
     * The first damaged batch.
     *
     * @param position its byte position in the file
     * @param offset the first affected offset, as far as it is known
     */
    public record Fault(long position, long offset, String what) {}

    private final Source source;
    private final ByteBuffer buffer;
    private final long endPosition;
    private final long startOffset;
    private long bufferPosition;

    /**
     * @param buffer the read buffer; its size is a multiple of the alignment
     * @param endPosition the batch boundary at which the scan ends
     * @param startOffset the log start offset; checksums of batches below it are not verified
     */
    public BatchScan(Source source, ByteBuffer buffer, long endPosition, long startOffset) {
        this.source = source;
        this.buffer = buffer;
        this.endPosition = endPosition;
        this.startOffset = startOffset;
        buffer.limit(0);
    }

    /**
     * Scans from the start of the file to the end position, and returns the first fault or null.
     *
     * @param epochAt the leader epoch of an offset by the log's checkpoint, or -1; no checksum covers the epoch in a batch
     */
    public @Nullable Fault run(long baseOffset, long endOffset, LongToIntFunction epochAt) throws IOException {
        long expected = baseOffset;
        for (long position = 0; position < endPosition; ) {
            int at = load(position, RecordBatch.HEADER_BYTES);
            if (at < 0) return fault(position, expected, "the file ends inside a record batch");
            int size = RecordBatch.sizeInBytes(buffer, at);
            if (RecordBatch.magic(buffer, at) != RecordBatch.MAGIC)
                return fault(position, expected, "no record batch is here");
            if (size < RecordBatch.HEADER_BYTES || size > endPosition - position)
                return fault(position, expected, "a record batch of impossible length " + size);
            // Compaction may have left a gap before the batch.
            long last = RecordBatch.lastOffset(buffer, at);
            if (RecordBatch.baseOffset(buffer, at) < expected || last < expected || last >= endOffset)
                return fault(
                        position,
                        expected,
                        "a record batch with offsets " + RecordBatch.baseOffset(buffer, at) + " to " + last + " where "
                                + expected + " to " + (endOffset - 1) + " belong");
            int stored = RecordBatch.partitionLeaderEpoch(buffer, at);
            int epoch = last >= startOffset ? epochAt.applyAsInt(last) : -1;
            if (epoch >= 0 && stored != epoch)
                return fault(
                        position, expected, "a record batch has the leader epoch " + stored + " instead of " + epoch);
            if (last >= startOffset && !isChecksumValid(position, size, RecordBatch.crc(buffer, at)))
                return fault(
                        position, expected, "the checksum of the record batch with offset " + expected + " is wrong");
            expected = last + 1;
            position += size;
        }
        return null;
    }

    /** Reports at least the log start offset, since the batch may begin with deleted records. */
    private Fault fault(long position, long expected, String what) {
        return new Fault(position, Math.max(expected, startOffset), what);
    }

    private boolean isChecksumValid(long batch, int size, int checksum) throws IOException {
        CRC32C crc = new CRC32C();
        long end = batch + size;
        for (long position = batch + RecordBatch.CHECKSUM_FROM; position < end; ) {
            int at = load(position, 1);
            if (at < 0) return false;
            int bytes = (int) Math.min(end - position, buffer.limit() - at);
            crc.update(buffer.duplicate().position(at).limit(at + bytes));
            position += bytes;
        }
        return (int) crc.getValue() == checksum;
    }

    /**
     * Loads at least {@code bytes} from {@code position} and returns their index in the buffer; -1 if the file is too
     * short.
     */
    private int load(long position, int bytes) throws IOException {
        long at = position - bufferPosition;
        if (at >= 0 && at + bytes <= buffer.limit()) return (int) at;
        bufferPosition = position / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
        buffer.clear();
        while (buffer.hasRemaining()) {
            int read = source.read(buffer, bufferPosition + buffer.position());
            // A partial block means the end of the file.
            if (read < 0 || read % ALIGNMENT_BYTES != 0) break;
        }
        buffer.flip();
        at = position - bufferPosition;
        return at + bytes <= buffer.limit() ? (int) at : -1;
    }
}
