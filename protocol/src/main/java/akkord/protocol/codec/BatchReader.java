package akkord.protocol.codec;

import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the records of a run of whole batches. Keys and values are slices of the buffer (of the
 * decompressed batch where it is compressed), never copies: they keep it in memory. Control batches are
 * passed over; every checksum is checked. Used by one thread.
 */
public final class BatchReader {

    /** Decides which whole batches to skip. */
    @FunctionalInterface
    public interface Filter {

        Filter NONE = (buffer, at) -> false;

        /** @param at where the batch begins */
        boolean isLeftOut(ByteBuffer buffer, int at) throws IOException;
    }

    private final byte[] bytes;
    private final ByteBuffer buffer;
    private final int decompressedBytesMax;
    private final int recordBytesMax;
    private final Filter filter;
    private final DecodingPermit permit;
    private final int start;
    private int batch;
    private boolean asWritten;
    private int nextBatch;
    private int recordsLeft;
    private RecordParser parser;
    /** Of the current batch; 0 if it is not compressed. */
    private int decompressedBytes;

    private long baseOffset;
    private long baseTimestamp;
    private long appendTime;
    private boolean isAppendTime;
    private long nextOffset = -1;

    /** Reads all records, without a filter. */
    public BatchReader(ByteBuffer batches, int decompressedBytesMax) {
        this(batches, decompressedBytesMax, Filter.NONE);
    }

    public BatchReader(ByteBuffer batches, int decompressedBytesMax, Filter filter) {
        this(batches, decompressedBytesMax, filter, DecodingPermit.UNLIMITED);
    }

    /**
     * @param batches whole batches from position to limit; big-endian; read in place if backed by an array
     * @param decompressedBytesMax of one batch
     * @param permit covers the current batch; the caller closes it
     */
    public BatchReader(ByteBuffer batches, int decompressedBytesMax, Filter filter, DecodingPermit permit) {
        ByteBuffer heap = batches.hasArray() && batches.arrayOffset() == 0 && !batches.isReadOnly()
                ? batches.duplicate()
                : ByteBuffer.allocate(batches.remaining())
                        .put(batches.duplicate())
                        .flip();
        this.buffer = heap;
        this.bytes = heap.array();
        this.decompressedBytesMax = decompressedBytesMax;
        this.recordBytesMax = permit.readableBytesMax(decompressedBytesMax);
        this.filter = filter;
        this.permit = permit;
        this.start = heap.position();
        this.batch = start;
        this.nextBatch = start;
        this.parser = new RecordParser(bytes, 0, 0);
    }

    /**
     * Goes to the next record; false at the end.
     *
     * @throws DamagedBatchException these are not the batches that were written
     * @throws BatchTooLargeException a batch or one of its records decompresses to more than the reader's bound
     */
    public boolean next() throws IOException {
        while (recordsLeft == 0) {
            if (nextBatch >= buffer.limit()) return false;
            enterBatch();
        }
        recordsLeft--;
        parser.next();
        if (decompressedBytes > recordBytesMax && parser.unreadBytes() > recordBytesMax)
            throw BatchTooLargeException.ofRecord(recordBytesMax);
        return true;
    }

    /** Whether bytes follow the current record, though its batch counts no more records. Some clients read them as records. */
    public boolean hasUncountedRecords() {
        return recordsLeft == 0 && !parser.isAtLastBytes();
    }

    public long offset() {
        return baseOffset + parser.offsetDelta();
    }

    public long timestampMillis() {
        return isAppendTime ? appendTime : baseTimestamp + parser.timestampDelta();
    }

    /** Call once per record, before {@link #value} and then {@link #headers}. */
    public @Nullable ByteString key() throws DamagedBatchException {
        return parser.part();
    }

    public @Nullable ByteString value() throws DamagedBatchException {
        return parser.part();
    }

    public List<RecordHeader> headers() throws DamagedBatchException, BatchTooLargeException {
        return parser.headers(permit.headersMax());
    }

    /** Reads the whole record, instead of its parts. A header's name that is not UTF-8 gets replacement characters. */
    public LogRecord record() throws DamagedBatchException, BatchTooLargeException {
        LogRecord record = new LogRecord(offset(), timestampMillis(), key(), value(), headers());
        if (!record.headers().isEmpty())
            record.headers()
                    .replaceAll(header -> header.name().isValidUtf8()
                            ? header
                            : new RecordHeader(ByteString.copyFromUtf8(header.nameText()), header.value()));
        return record;
    }

    /** A part of the current record that can be kept: it is copied if it would keep a much larger decompressed batch in memory. */
    public ByteString detached(ByteString part) {
        return part.size() < decompressedBytes / 2 ? ByteString.copyFrom(part.asReadOnlyByteBuffer()) : part;
    }

    /** The current record in a form that can be kept: a copy, unless it is most of a large decompressed batch. */
    public LogRecord detached(LogRecord record) {
        boolean isMostOfBatch =
                decompressedBytes > DecodingPermit.SMALL_BYTES_MAX && record.contentBytes() > decompressedBytes / 2;
        return isMostOfBatch ? record : record.detached();
    }

    /** The offset after the batches read so far, including skipped ones; -1 before the first. */
    public long nextOffset() {
        return nextOffset;
    }

    /** The base offset of the last batch that had a valid checksum. */
    public long batchOffset() {
        return baseOffset;
    }

    /** Where the batch entered last begins, counted from the position the buffer was given at. Bytes. */
    public int batchStart() {
        return batch - start;
    }

    /**
     * Whether the current batch has a valid checksum. If it is unreadable all the same, the producer wrote it that way
     * and the log is not damaged.
     */
    public boolean isAsWritten() {
        return asWritten;
    }

    private void enterBatch() throws IOException {
        if (decompressedBytes > 0) {
            parser = new RecordParser(bytes, 0, 0);
            decompressedBytes = 0;
            permit.leaveBatch();
        }
        int at = nextBatch;
        batch = at;
        asWritten = false;
        BatchFault fault = BatchCheck.fault(buffer, at, buffer.limit());
        if (fault != null) throw new DamagedBatchException("a batch is damaged: " + fault.sentence());
        asWritten = true;
        nextBatch = at + RecordBatch.sizeInBytes(buffer, at);
        baseOffset = RecordBatch.baseOffset(buffer, at);
        nextOffset = RecordBatch.lastOffset(buffer, at) + 1;
        baseTimestamp = RecordBatch.baseTimestamp(buffer, at);
        isAppendTime = RecordBatch.isLogAppendTime(buffer, at);
        appendTime = RecordBatch.maxTimestamp(buffer, at);
        boolean isLeftOut = RecordBatch.isControl(buffer, at) || filter.isLeftOut(buffer, at);
        recordsLeft = isLeftOut ? 0 : RecordBatch.recordCount(buffer, at);
        if (recordsLeft > 0) parser = parser(at);
    }

    private RecordParser parser(int at) throws IOException {
        int records = at + RecordBatch.HEADER_BYTES;
        BatchCompression codec = BatchCompression.of(RecordBatch.compressionCodec(buffer, at));
        if (codec == BatchCompression.NONE) return new RecordParser(bytes, records, nextBatch);
        byte[] plain = codec.decompress(
                buffer.duplicate().position(records).limit(nextBatch).slice(), decompressedBytesMax, permit);
        decompressedBytes = plain.length;
        return new RecordParser(plain, 0, plain.length);
    }
}
