package akkord.persistence.log;

import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.FileCache;
import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Iterates over a segment's batches at a limited rate and verifies each checksum. Uses one buffer, and maps very large
 * batches. Not thread-safe.
 */
final class SegmentScan implements AutoCloseable {

    /** A larger batch is memory-mapped instead of read into the buffer. */
    static final int BATCH_IN_MEMORY_MAX = 16 << 20;

    private final Segment segment;
    private final FileCache.Handle file;
    private final long end;
    private final int readBytes;
    private final DiskRate rate;
    private int inMemoryMax = BATCH_IN_MEMORY_MAX;
    private ByteBuffer chunk;
    private ByteBuffer batches;
    private long chunkPosition;
    private long position;
    private int at;
    private int size;

    /** A scan for compaction, which needs each batch that fits its budget in an array. */
    SegmentScan(Segment segment, long end, CompactionBudget budget) throws IOException {
        this(segment, 0, end, budget.halfBuffer(), budget.rate());
        inMemoryMax = Math.max(BATCH_IN_MEMORY_MAX, budget.decompressedBytesMax());
    }

    /**
     * @param from the position of the first batch
     * @param end the position after the last batch
     * @param readBytes the size of one read
     */
    SegmentScan(Segment segment, long from, long end, int readBytes, DiskRate rate) throws IOException {
        this.segment = segment;
        this.position = from;
        this.file = segment.file();
        this.end = end;
        this.readBytes = readBytes;
        this.rate = rate;
        this.chunk = ByteBuffer.allocate((int) Math.min(readBytes, Math.max(end, RecordBatch.HEADER_BYTES)));
        this.batches = chunk.limit(0);
    }

    /** Goes to the next batch; false at the end. */
    boolean next() throws IOException {
        position += size;
        size = 0;
        if (position == end) return false;
        load(RecordBatch.HEADER_BYTES);
        BatchFault fault = BatchCheck.headerFault(batches, at, batches.limit());
        if (fault == null && RecordBatch.sizeInBytes(batches, at) > end - position) fault = BatchFault.TRUNCATED;
        if (fault != null) throw damaged(fault);
        size = RecordBatch.sizeInBytes(batches, at);
        load(size);
        if (!RecordBatch.isCrcValid(batches, at)) throw damaged(BatchFault.CRC);
        return true;
    }

    private DamagedLogException damaged(BatchFault fault) {
        return new DamagedLogException(segment.path(), position, fault.sentence());
    }

    /** Holds the batch {@link #at} an index; backed by an array from its beginning, unless the batch is very large. */
    ByteBuffer batches() {
        return batches;
    }

    int at() {
        return at;
    }

    int size() {
        return size;
    }

    /** The current batch's position in the file. */
    long position() {
        return position;
    }

    boolean isLast() {
        return position + size == end;
    }

    private void load(int bytes) throws IOException {
        long within = position - chunkPosition;
        if (batches == chunk && within + bytes <= chunk.limit()) {
            at = (int) within;
            return;
        }
        at = 0;
        if (end - position < bytes) throw damaged(BatchFault.TRUNCATED);
        if (bytes > inMemoryMax) {
            rate.take(bytes);
            batches = file.channel().map(FileChannel.MapMode.READ_ONLY, position, bytes);
            return;
        }
        if (chunk.capacity() < bytes) chunk = ByteBuffer.allocate(bytes);
        batches = chunk;
        chunkPosition = position;
        chunk.clear().limit((int) Math.min(chunk.capacity(), end - position));
        rate.take(chunk.limit());
        while (chunk.hasRemaining()) {
            ByteBuffer part = chunk.slice(chunk.position(), Math.min(readBytes, chunk.remaining()));
            int read = file.channel().read(part, position + chunk.position());
            if (read < 0) throw new DamagedLogException(segment.path(), position, "the file is shorter than it was");
            chunk.position(chunk.position() + read);
        }
        chunk.rewind();
    }

    @Override
    public void close() {
        file.close();
    }
}
