package akkord.persistence.log;

import akkord.persistence.log.batch.AbortedEntry;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.MaxTimestamps;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * One segment: a {@link SegmentFile} of batches from {@code baseOffset} on, with its {@link SegmentIndexes}, its {@link
 * AbortedIndex} and its key filter. This class keeps them consistent. The log's owner appends and truncates; any thread reads, up
 * to the size in its {@link LogState}.
 */
final class Segment {

    private final SegmentFile file;
    private final SegmentIndexes indexes;
    private final AbortedIndex aborted;
    private volatile int cuts;

    private Segment(FileCache files, Force force, Path path, int size, int indexIntervalBytes) {
        this.file = new SegmentFile(files, path, size);
        this.indexes = new SegmentIndexes(file, files, indexIntervalBytes);
        this.aborted = new AbortedIndex(file, files, force);
    }

    /** Creates an empty segment. Existing files with its names are replaced. */
    static Segment create(FileCache files, Force force, Path folder, long baseOffset, int indexIntervalBytes)
            throws IOException {
        return create(files, force, LogFiles.segment(folder, baseOffset, 0), indexIntervalBytes);
    }

    /** The same with the path of its file of batches. */
    static Segment create(FileCache files, Force force, Path path, int indexIntervalBytes) throws IOException {
        Segment segment = new Segment(files, force, path, 0, indexIntervalBytes);
        segment.indexes.beginEmpty();
        segment.aborted.removeFile();
        SegmentFilter.delete(segment);
        segment.file.create();
        return segment;
    }

    /** Opens an existing segment, with the size of its file. */
    static Segment open(FileCache files, Force force, Path path, int indexIntervalBytes) throws IOException {
        long size = Files.size(path);
        if (size > Integer.MAX_VALUE)
            throw new DamagedLogException(path, Integer.MAX_VALUE, "a segment is never larger than 2 GiB");
        return new Segment(files, force, path, (int) size, indexIntervalBytes);
    }

    long baseOffset() {
        return file.baseOffset();
    }

    Path path() {
        return file.path();
    }

    int size() {
        return file.size();
    }

    FileCache.Handle file() throws IOException {
        return file.open();
    }

    SegmentIndexes indexes() {
        return indexes;
    }

    AbortedIndex aborted() {
        return aborted;
    }

    /** The largest timestamp in the segment; -1 if there is none. */
    long maxTimestamp() throws IOException {
        return indexes.maxTimestamp();
    }

    /** Changes with every truncation. While it stays the same, the bytes that were read are still in the file. */
    int cuts() {
        return cuts;
    }

    /** Appends batches in one gathered write, and indexes them. If the write fails, none of them is in the file. */
    void append(ByteBuffer[] buffers, long bytes) throws IOException {
        synchronized (file) {
            int[] starts = new int[buffers.length];
            for (int i = 0; i < buffers.length; i++) starts[i] = buffers[i].position();
            int position = file.size();
            // Loads it now: after the write, a rebuild of the indexes would cover the new batches too.
            indexes.maxTimestamp();
            file.append(buffers, bytes);
            for (int i = 0; i < buffers.length; i++) {
                ByteBuffer buffer = buffers[i];
                for (int at = starts[i]; at < buffer.limit(); at += RecordBatch.sizeInBytes(buffer, at)) {
                    int batchBytes = RecordBatch.sizeInBytes(buffer, at);
                    indexes.add(
                            RecordBatch.baseOffset(buffer, at),
                            RecordBatch.lastOffset(buffer, at),
                            MaxTimestamps.of(buffer, at),
                            position,
                            batchBytes);
                    if (RecordBatch.isControl(buffer, at)) aborted.add(AbortedEntry.of(buffer, at));
                    position += batchBytes;
                }
            }
        }
    }

    /** Removes the batch that begins at {@code position} and all later ones, also from the offset and time indexes. */
    void truncate(int position) throws IOException {
        synchronized (file) {
            cuts++;
            SegmentFilter.delete(this);
            indexes.truncate(position);
            file.truncate(position);
            // Once more, for a reader that began after the first increment and still saw the old bytes.
            cuts++;
            indexes.addBatches(indexes.lastIndexedPosition(), position);
        }
    }

    void force(Force force) throws IOException {
        file.force(force);
    }

    void delete() throws IOException {
        indexes.delete();
        aborted.delete();
        SegmentFilter.delete(this);
        file.delete();
    }

    void releaseFiles() {
        file.release();
        indexes.releaseFiles();
        aborted.releaseFile();
    }
}
