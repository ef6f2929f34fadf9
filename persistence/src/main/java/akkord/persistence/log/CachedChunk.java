package akkord.persistence.log;

import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Batches from the object store, kept as a small segment in the node's cache, so that they are read, searched and sent like local
 * ones. Thread-safe. Slices stay readable after {@link #delete}.
 */
public final class CachedChunk {

    private static final int INDEX_INTERVAL_BYTES = 4096;

    private final Segment segment;
    private final long endOffset;
    private final BatchTimes times;
    private final EpochCheckpoint noEpochs;
    private boolean deleted;

    private CachedChunk(Segment segment, long endOffset, BatchTimes times) {
        this.segment = segment;
        this.endOffset = endOffset;
        this.times = times;
        this.noEpochs = EpochCheckpoint.empty(LogFiles.parent(segment.path()), Force.DISK);
    }

    /**
     * @param number positive, and unique in the folder
     * @param batches whole, verified batches
     */
    public static CachedChunk write(FileCache files, Path folder, long number, ByteBuffer batches, BatchTimes times)
            throws IOException {
        long endOffset = RecordBatch.endOffset(batches);
        Path path = LogFiles.segment(folder, RecordBatch.baseOffset(batches, 0), number);
        Segment segment = Segment.create(files, Force.DISK, path, INDEX_INTERVAL_BYTES);
        try {
            segment.append(new ByteBuffer[] {batches}, batches.remaining());
            segment.indexes().flush();
        } catch (IOException failed) {
            segment.delete();
            throw failed;
        }
        return new CachedChunk(segment, endOffset, times);
    }

    /** A read of the chunk. */
    public interface Read<T> {
        T from(LogReader chunk) throws IOException;
    }

    /** Runs {@code read} on a log of the chunk's records from {@code startOffset} on. Returns null if the chunk has been deleted. */
    public synchronized <T> @Nullable T read(long startOffset, Read<T> read) throws IOException {
        if (deleted) return null;
        LogState state = new LogState(
                new Segment[] {segment}, segment.size(), Math.max(startOffset, segment.baseOffset()), endOffset);
        return read.from(new SegmentReader(() -> state, times, noEpochs));
    }

    public Path path() {
        return segment.path();
    }

    public int bytes() {
        return segment.size();
    }

    public synchronized void delete() {
        deleted = true;
        try {
            segment.delete();
        } catch (IOException stuck) {
            LogFiles.LOG.warn("{} stays in the cache until the next start", segment.path(), stuck);
        }
    }
}
