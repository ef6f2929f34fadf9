package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.IndexFile;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The sparse offset index and time index of one segment. Any thread may look up. An index that contradicts the batches is rebuilt
 * from their headers. All changes hold the lock of the {@link SegmentFile}.
 */
final class SegmentIndexes {

    /** Relative offset of a batch's first record (4 bytes), position of the batch (4). */
    private static final int OFFSET_ENTRY_BYTES = 8;

    /** Largest timestamp so far (8 bytes), relative last offset of the batch that has it (4). */
    private static final int TIME_ENTRY_BYTES = 12;

    private static final long NOT_LOADED = Long.MIN_VALUE;

    private final SegmentFile batches;
    private final FileCache files;
    private final long baseOffset;
    private final int intervalBytes;
    private volatile IndexFile offsets;
    private volatile IndexFile times;
    private volatile long maxTimestamp = NOT_LOADED;
    private volatile long maxTimestampOffset = -1;

    private int bytesSinceEntry;
    private boolean holeFilled;
    private long lastTimeEntry = Long.MIN_VALUE;

    SegmentIndexes(SegmentFile batches, FileCache files, int intervalBytes) {
        this.batches = batches;
        this.files = files;
        this.baseOffset = batches.baseOffset();
        this.intervalBytes = intervalBytes;
        this.offsets = IndexFile.open(files, batches.path(), LogFiles.INDEX_SUFFIX, OFFSET_ENTRY_BYTES);
        this.times = IndexFile.open(files, batches.path(), LogFiles.TIME_INDEX_SUFFIX, TIME_ENTRY_BYTES);
    }

    // Adding

    /** For a new segment: deletes index files that are left under its names. */
    void beginEmpty() throws IOException {
        delete();
        maxTimestamp = -1;
    }

    boolean areFull(int segmentIndexBytes) throws IOException {
        return (long) (offsets.entries() + 1) * OFFSET_ENTRY_BYTES > segmentIndexBytes
                || (long) (times.entries() + 1) * TIME_ENTRY_BYTES > segmentIndexBytes;
    }

    /** Indexes the next batch, which begins at {@code position}. The caller holds the lock. */
    void add(long batchBaseOffset, long batchLastOffset, long batchMaxTimestamp, int position, int batchBytes)
            throws IOException {
        if (bytesSinceEntry > intervalBytes) {
            offsets.append(batchBaseOffset - baseOffset, position);
            addTimeEntry();
            bytesSinceEntry = 0;
        }
        if (batchMaxTimestamp > maxTimestamp()) {
            maxTimestamp = batchMaxTimestamp;
            maxTimestampOffset = batchLastOffset;
        }
        bytesSinceEntry += batchBytes;
    }

    /** Indexes the next batch, whose header {@code walk} has just read. */
    void add(HeaderWalk walk) throws IOException {
        synchronized (batches) {
            add(walk.baseOffset(), walk.lastOffset(), walk.maxTimestamp(), (int) walk.position(), walk.size());
        }
    }

    /** Indexes the batches between two positions of the file. */
    void addBatches(int fromPosition, int toPosition) throws IOException {
        try (FileCache.Handle file = batches.open()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), fromPosition, toPosition);
            while (walk.read()) {
                add(walk);
                walk.advance();
            }
        } catch (BadHeaderException bad) {
            throw new DamagedLogException(batches.path(), bad.position, bad.what);
        }
    }

    /** Stores the largest timestamp so far, so that it need not be searched after a restart. */
    private void addTimeEntry() throws IOException {
        long latest = maxTimestamp();
        if (latest <= lastTimeEntry || latest < 0) return;
        times.append(latest, (int) (maxTimestampOffset - baseOffset));
        lastTimeEntry = latest;
    }

    /** Writes the buffered entries to the files. */
    void flush() throws IOException {
        synchronized (batches) {
            addTimeEntry();
            offsets.flush();
            times.flush();
        }
    }

    /** As {@link #flush}, for entries that no roll or checkpoint may write. A failure costs only another rebuild after the next start. */
    void tryFlush() {
        try {
            flush();
        } catch (IOException full) {
            LogFiles.LOG.debug("cannot write the indexes of {}", batches.path(), full);
        }
    }

    // Looking up

    /** The position of the batch that holds {@code offset}, or of an earlier one. */
    int positionAtOrBefore(long offset) throws IOException {
        ByteBuffer found = offsets.last(entry -> baseOffset + entry.getInt(0) <= offset);
        return found == null ? 0 : found.getInt(4);
    }

    /** The largest indexed position at or below {@code limit}; 0 if there is none. */
    int indexedPositionAtOrBelow(int limit) throws IOException {
        ByteBuffer found = offsets.last(entry -> entry.getInt(4) <= limit);
        return found == null ? 0 : found.getInt(4);
    }

    /** The position in the last offset entry; 0 if there is none. */
    int lastIndexedPosition() throws IOException {
        int entries = offsets.entries();
        return entries == 0 ? 0 : offsets.entry(entries - 1).getInt(4);
    }

    /** An offset before which all records are earlier than {@code timestampMillis}. */
    long offsetBefore(long timestampMillis) throws IOException {
        return verifiedOffset(times.last(entry -> entry.getLong(0) < timestampMillis));
    }

    /** An offset below {@code offset} whose batch is at least as late as all batches before it. */
    long latestIndexedBelow(long offset) throws IOException {
        return verifiedOffset(times.last(entry -> baseOffset + entry.getInt(8) < offset));
    }

    /** The entry's offset. If there is no entry, or a wrong one, the base offset. */
    private long verifiedOffset(@Nullable ByteBuffer timeEntry) throws IOException {
        if (timeEntry == null) return baseOffset;
        long offset = baseOffset + timeEntry.getInt(8);
        if (hasBatch(offset, timeEntry.getLong(0))) return offset;
        rebuild();
        return baseOffset;
    }

    /** The largest timestamp in the segment; -1 if there is none. */
    long maxTimestamp() throws IOException {
        if (maxTimestamp == NOT_LOADED) loadMaxTimestamp();
        return maxTimestamp;
    }

    /** Checks the last time entry against the batches, because retention deletes by it. */
    private void loadMaxTimestamp() throws IOException {
        synchronized (batches) {
            if (maxTimestamp != NOT_LOADED) return;
            int entries = times.entries();
            if (entries == 0 && batches.size() == 0) maxTimestamp = -1;
            else if (entries == 0 || !takeAsMaximum(times.entry(entries - 1), batches.size())) rebuild();
        }
    }

    /** Takes the largest timestamp from the entry, unless a batch below position {@code limit} contradicts it. */
    private boolean takeAsMaximum(ByteBuffer timeEntry, int limit) throws IOException {
        long timestamp = timeEntry.getLong(0);
        long offset = baseOffset + timeEntry.getInt(8);
        if (!hasBatch(offset, timestamp) || hasLaterBatch(offset, timestamp, limit)) return false;
        maxTimestampOffset = offset;
        lastTimeEntry = timestamp;
        maxTimestamp = timestamp;
        return true;
    }

    /** Whether a batch ends with {@code offset} and has this largest timestamp. */
    private boolean hasBatch(long offset, long timestamp) throws IOException {
        if (timestamp < 0 || offset < baseOffset) return false;
        int from = positionAtOrBefore(offset);
        if (from < 0 || from >= batches.size()) return false;
        try (FileCache.Handle file = batches.open()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), from, batches.size());
            while (walk.read() && walk.lastOffset() < offset) walk.advance();
            return walk.position() < batches.size() && walk.lastOffset() == offset && walk.maxTimestamp() == timestamp;
        } catch (BadHeaderException wrong) {
            return false;
        }
    }

    /** Whether a batch after {@code offset} and below position {@code limit} is later: then the time index has lost its end. */
    private boolean hasLaterBatch(long offset, long timestamp, int limit) throws IOException {
        try (FileCache.Handle file = batches.open()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), positionAtOrBefore(offset), limit);
            while (walk.read()) {
                if (walk.baseOffset() > offset && walk.maxTimestamp() > timestamp) return true;
                walk.advance();
            }
            return false;
        } catch (BadHeaderException wrong) {
            return true;
        }
    }

    // Rebuilding and truncating

    /** Rebuilds the indexes because entries seem to be missing; at most once while the segment is open. */
    void fillHole() throws IOException {
        synchronized (batches) {
            if (holeFilled) return;
            holeFilled = true;
            rebuild();
        }
    }

    /** Rebuilds both indexes from the batches' headers. */
    void rebuild() throws IOException {
        synchronized (batches) {
            rebuildUpTo(batches.size());
        }
    }

    /** The same for the first {@code position} bytes. */
    void rebuildUpTo(int position) throws IOException {
        synchronized (batches) {
            LogFiles.LOG.warn(
                    "building the indexes of {} again: they are missing or do not fit the log", batches.path());
            delete();
            offsets = IndexFile.open(files, batches.path(), LogFiles.INDEX_SUFFIX, OFFSET_ENTRY_BYTES);
            times = IndexFile.open(files, batches.path(), LogFiles.TIME_INDEX_SUFFIX, TIME_ENTRY_BYTES);
            bytesSinceEntry = 0;
            lastTimeEntry = Long.MIN_VALUE;
            maxTimestamp = -1;
            addBatches(0, position);
            tryFlush();
        }
    }

    /**
     * Removes the entries from {@code position} on, or all if the rest is implausible. Owner only. The caller must then add the
     * batches from {@link #lastIndexedPosition} on.
     */
    void truncate(int position) throws IOException {
        synchronized (batches) {
            int keep = offsets.entries();
            while (keep > 0 && offsets.entry(keep - 1).getInt(4) >= position) keep--;
            offsets.truncate(keep);
            // Time entries after the last offset entry go too. Adding the batches restores those that are still true.
            long cutOffset = keep == 0
                    ? baseOffset
                    : baseOffset + offsets.entry(keep - 1).getInt(0);
            int timesKept = times.entries();
            while (timesKept > 0 && baseOffset + times.entry(timesKept - 1).getInt(8) >= cutOffset) timesKept--;
            times.truncate(timesKept);
            bytesSinceEntry = 0;
            if (keep > 0 && timesKept > 0 && takeAsMaximum(times.entry(timesKept - 1), lastIndexedPosition())) return;
            // The largest timestamp of the earlier batches is unknown, so all batches must be added again.
            offsets.truncate(0);
            times.truncate(0);
            lastTimeEntry = Long.MIN_VALUE;
            maxTimestamp = -1;
            maxTimestampOffset = -1;
        }
    }

    void delete() throws IOException {
        offsets.delete();
        times.delete();
    }

    void releaseFiles() {
        files.forget(offsets.path());
        files.forget(times.path());
    }
}
