package akkord.persistence.log;

import akkord.persistence.log.batch.BatchSearch;
import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.checkpoint.RecoveryPoint;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.batch.BatchCheck;
import akkord.protocol.batch.BatchFault;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens and recovers the segments of a log. Every batch above the recovery point is checked, and the log is truncated
 * at the first invalid one if a crash can explain it. Below the recovery point, recovery only checks that the expected
 * files and bytes exist, and never truncates.
 */
final class Recovery {

    private final Path folder;
    private final FileCache files;
    private final int indexIntervalBytes;
    private final PageCache pageCache;
    private final Force force;
    private final @Nullable RecoveryPoint point;
    /** The files in the folder, once an interrupted compaction has been finished. */
    private final List<Path> listed;
    /** The stored log start offset. */
    private final long start;

    private int first;
    private long logStartOffset;
    private long end;
    private long checkedFrom;
    /** The leader epochs found in the scanned part, each with its first offset. */
    private final NavigableMap<Integer, Long> epochs = new TreeMap<>();
    /** The leader epoch of the last batch before the scanned part. */
    private int epochBefore = -1;

    /** @param point null if it is not known: then only a torn tail of the last segment may be cut */
    Recovery(LogResources resources, Path folder, int indexIntervalBytes, @Nullable RecoveryPoint point)
            throws IOException {
        this.folder = folder;
        this.files = resources.files();
        this.pageCache = resources.pageCache();
        this.force = resources.force();
        this.indexIntervalBytes = indexIntervalBytes;
        this.listed = SegmentReplacement.finish(folder, force);
        this.start = Math.max(LogStart.noted(listed), point == null ? 0 : point.logStartOffset());
        this.point = point == null ? null : point.withStart(start);
    }

    /** Recovers the log and returns its state. */
    LogState run() throws IOException {
        List<Segment> segments = open();
        if (segments.isEmpty()) segments.add(Segment.create(files, force, folder, firstOffset(), indexIntervalBytes));
        if (point != null && hasLostItsBeginning(segments, point)) dropRest(segments, point.logStartOffset());
        RecoveryPoint from = point != null ? aboveDeleted(point, segments.get(0).baseOffset()) : unknown(segments);
        logStartOffset = Math.max(from.logStartOffset(), segments.get(0).baseOffset());
        first = segmentOf(segments, from);
        end = from.offset();
        checkedFrom = end;
        for (int i = first; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (i > first && segment.baseOffset() != end) {
                String why = "it should begin with offset " + end;
                // A process crash leaves no gap between segments, since truncation deletes the newest first.
                if (pageCache == PageCache.KEPT) throw new DamagedLogException(segment.path(), 0, why);
                fault(segments, i, 0, why);
                break;
            }
            int position = i == first ? positionIn(segment, from) : 0;
            if (!scan(segments, i, position)) break;
        }
        if (logStartOffset > end) startAgain(segments, logStartOffset);
        Segment active = segments.get(segments.size() - 1);
        return new LogState(segments.toArray(Segment[]::new), active.size(), logStartOffset, end);
    }

    /**
     * If nothing was forced, a lost page cache may lose the first segment files and keep a later one. The log start is
     * stored before any segment is deleted, so a first segment above the stored start means such a loss.
     */
    private boolean hasLostItsBeginning(List<Segment> segments, RecoveryPoint point) {
        return pageCache == PageCache.MAY_BE_LOST
                && point.offset() == 0
                && point.logStartOffset() < segments.get(0).baseOffset();
    }

    private void dropRest(List<Segment> segments, long offset) throws IOException {
        LogFiles.LOG.warn(
                "{}: its first records, which nothing had forced to the disk, went with the page cache: what is left of"
                        + " those behind them, from offset {} on, is dropped; the log ends with offset {}",
                folder.getFileName(),
                segments.get(0).baseOffset(),
                offset);
        startAgain(segments, offset);
    }

    /**
     * Replaces all segments with an empty one at {@code offset}. Also used when the log ends below its stored start
     * because the page cache lost records that were deleted anyway: a record appended below that start would be deleted
     * at the next restart.
     */
    private void startAgain(List<Segment> segments, long offset) throws IOException {
        Segment fresh = Segment.create(files, force, folder, offset, indexIntervalBytes);
        // Make the new file durable, then delete the others, oldest first, so that the next start can finish after a
        // crash.
        force.folder(folder);
        for (Segment segment : segments) segment.delete();
        segments.clear();
        segments.add(fresh);
        end = offset;
    }

    private long firstOffset() throws IOException {
        if (point == null || point.offset() == 0) return start;
        if (point.position() == 0 && point.segmentBase() == point.offset()) return point.offset();
        throw new DamagedLogException(
                LogFiles.file(folder, point.segmentBase(), LogFiles.LOG_SUFFIX),
                0,
                "the file is missing, offsets up to " + point.offset() + " were in it");
    }

    /**
     * Moves a recovery point that is below the log start up to the oldest segment: its segment was deleted, not lost.
     */
    private static RecoveryPoint aboveDeleted(RecoveryPoint point, long oldest) {
        if (point.segmentBase() >= oldest || point.logStartOffset() < oldest) return point;
        return new RecoveryPoint(point.logStartOffset(), oldest, oldest, 0);
    }

    private RecoveryPoint unknown(List<Segment> segments) {
        long base = segments.get(0).baseOffset();
        return new RecoveryPoint(Math.max(start, base), base, base, 0);
    }

    private List<Segment> open() throws IOException {
        NavigableMap<Long, Segment> found = new TreeMap<>();
        List<Path> aborted = new ArrayList<>(0);
        for (Path file : listed) {
            long base = LogFiles.baseOffset(file);
            if (base >= 0) found.put(base, Segment.open(files, force, file, indexIntervalBytes));
            else if (LogFiles.offset(file, LogFiles.ABORTED_SUFFIX) >= 0) aborted.add(file);
        }
        for (Path file : aborted) {
            Segment segment = found.get(LogFiles.offset(file, LogFiles.ABORTED_SUFFIX));
            if (segment != null && segment.aborted().path().equals(file))
                segment.aborted().open();
            else Files.deleteIfExists(file);
        }
        List<Segment> segments = new ArrayList<>(found.values());
        finishDeletions(segments);
        return segments;
    }

    /** Segments below the log's start were about to be deleted when the node ended. */
    private void finishDeletions(List<Segment> segments) throws IOException {
        boolean emptied = point != null && point.position() == 0 && point.segmentBase() == start;
        while (!segments.isEmpty()) {
            boolean below = segments.size() > 1
                    ? segments.get(1).baseOffset() <= start
                    : emptied && segments.get(0).baseOffset() < start;
            if (!below) return;
            segments.remove(0).delete();
        }
    }

    /** The index of the segment that holds the recovery point. Fails if durable data is missing. */
    private int segmentOf(List<Segment> segments, RecoveryPoint from) throws IOException {
        if (segments.get(0).baseOffset() > from.logStartOffset())
            throw new DamagedLogException(
                    segments.get(0).path(),
                    0,
                    "the segment before it is missing, the log began with offset " + from.logStartOffset());
        for (int i = 0; i < segments.size(); i++) {
            if (segments.get(i).baseOffset() == from.segmentBase()) return i;
        }
        throw new DamagedLogException(
                LogFiles.file(folder, from.segmentBase(), LogFiles.LOG_SUFFIX),
                0,
                "the file is missing, offsets up to " + from.offset() + " were in it");
    }

    private static int positionIn(Segment segment, RecoveryPoint from) throws IOException {
        if (from.segmentBase() != segment.baseOffset()) return 0;
        if (segment.size() < from.position())
            throw new DamagedLogException(
                    segment.path(),
                    segment.size(),
                    "the file ends here, but was durable up to position " + from.position());
        return from.position();
    }

    /** Checks a segment from {@code position} on; false when something was cut and the log ends here. */
    private boolean scan(List<Segment> segments, int index, int position) throws IOException {
        Segment segment = segments.get(index);
        segment.aborted().cutTo(end);
        if (position == segment.size() && index == segments.size() - 1 && position > 0) return true;
        if (position == 0 && segment.size() == 0) return true;
        prepareIndexes(segment, position);
        if (index == first && pageCache == PageCache.MAY_BE_LOST) epochBefore = epochBefore(segments, index, position);
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), position, segment.size());
            BatchSearch search = new BatchSearch(file.channel(), segment.size());
            while (true) {
                String fault = nextFault(search, walk);
                if (fault != null) {
                    if (pageCache == PageCache.KEPT)
                        refuseUnlessUnfinished(segments, index, search, walk.position(), fault);
                    fault(segments, index, (int) walk.position(), fault);
                    return false;
                }
                if (walk.position() == segment.size()) {
                    if (index < segments.size() - 1) segment.indexes().tryFlush();
                    return true;
                }
                segment.indexes().add(walk);
                segment.aborted().add(walk.aborted());
                // The epoch starts at the previous batch's end, since its first batches may have been compacted away.
                if (epochs.isEmpty() || walk.leaderEpoch() > epochs.lastKey()) epochs.put(walk.leaderEpoch(), end);
                end = walk.lastOffset() + 1;
                walk.advance();
            }
        }
    }

    /**
     * The epoch of the batch before {@code position}, read from its header, since a log may continue in an epoch below
     * its highest; see {@link PartitionLog#append}.
     */
    private int epochBefore(List<Segment> segments, int index, int position) throws IOException {
        if (index == 0 && position == 0) return -1;
        Segment segment = segments.get(position > 0 ? index : index - 1);
        int limit = position > 0 ? position : segment.size();
        int epoch = -1;
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk =
                    new HeaderWalk(file.channel(), Math.max(0, segment.indexes().lastIndexedPosition()), limit);
            while (walk.read()) {
                epoch = walk.leaderEpoch();
                walk.advance();
            }
        } catch (BadHeaderException wrongIndex) {
            return -1;
        }
        // no checksum covers the epoch in a batch: if it is too high there, good batches must not be cut for it
        EpochCheckpoint noted = EpochCheckpoint.read(folder, force);
        int notedEpoch = noted == null ? -1 : noted.epochAt(end - 1);
        return notedEpoch < 0 ? epoch : Math.min(epoch, notedEpoch);
    }

    /**
     * Whether a batch is of an earlier epoch than one before it. A loss of power may bring back segments that a truncation
     * had removed, behind records that were written since.
     */
    private boolean isOfFormerEpoch(HeaderWalk walk) {
        int latest = epochs.isEmpty() ? epochBefore : epochs.lastKey();
        return point != null && pageCache == PageCache.MAY_BE_LOST && walk.leaderEpoch() < latest;
    }

    /** Whether there was no recovery point within the log. */
    boolean hasCheckedAll() {
        return checkedFrom <= logStartOffset;
    }

    /** Corrects the epoch checkpoint with the epochs found above the recovery point. Call it after {@link #run}. */
    void correct(EpochCheckpoint noted) {
        noted.truncateFrom(checkedFrom);
        epochs.forEach(noted::note);
    }

    /** Keeps the index entries below {@code position} and removes the rest, which the scan adds again. */
    private static void prepareIndexes(Segment segment, int position) throws IOException {
        segment.indexes().truncate(position);
        try (FileCache.Handle file = segment.file()) {
            int from = segment.indexes().lastIndexedPosition();
            if (from < 0 || from > position) throw new BadHeaderException(from, "an index entry out of order");
            HeaderWalk walk = new HeaderWalk(file.channel(), from, position);
            while (walk.read()) {
                segment.indexes().add(walk);
                walk.advance();
            }
        } catch (BadHeaderException wrongIndex) {
            segment.indexes().rebuildUpTo(position);
        }
    }

    /** Describes the fault of the next batch; null if it is valid or the segment ends. */
    private @Nullable String nextFault(BatchSearch search, HeaderWalk walk) throws IOException {
        try {
            if (!walk.read()) return null;
        } catch (BadHeaderException bad) {
            return bad.what;
        }
        if (isOfFormerEpoch(walk)) return "its leader epoch is older than the one before it";
        if (walk.baseOffset() < end) return "offset " + walk.baseOffset() + " comes again, " + end + " was next";
        BatchFault fault = BatchCheck.headerFault(search.header(walk.position()), 0, RecordBatch.HEADER_BYTES);
        if (fault == null && !search.isCrcValid(walk.position(), walk.size())) fault = BatchFault.CRC;
        return fault == null ? null : fault.sentence();
    }

    /**
     * Throws unless the fault is a torn last write, which is all that a process crash can leave. A bad batch that is
     * complete, or is followed by valid batches up to the end of the file, was damaged otherwise and may have been
     * acknowledged. Valid batches that do not reach the end may just be the value of the torn record.
     */
    private void refuseUnlessUnfinished(
            List<Segment> segments, int index, BatchSearch search, long position, String what) throws IOException {
        Segment segment = segments.get(index);
        long rest = segment.size() - position;
        boolean unfinished = rest < RecordBatch.HEADER_BYTES || isCutShort(search.header(position), rest);
        if (index == segments.size() - 1 && unfinished && !hasValidBatchesToEnd(segment, position)) return;
        throw new DamagedLogException(
                segment.path(), (int) position, what + "; no crash has left it so, as the machine ran on");
    }

    private static boolean isCutShort(ByteBuffer header, long rest) {
        return RecordBatch.magic(header, 0) == RecordBatch.MAGIC && RecordBatch.sizeInBytes(header, 0) > rest;
    }

    /**
     * Truncates the log at the fault. Throws instead if the recovery point is unknown and the fault may be more than a
     * torn tail.
     */
    private void fault(List<Segment> segments, int index, int position, String what) throws IOException {
        Segment segment = segments.get(index);
        if (point == null && (index < segments.size() - 1 || hasValidBatchAfter(segment, position)))
            throw new DamagedLogException(
                    segment.path(), position, what + "; the recovery points are lost, so nothing is cut");
        long bytes = segment.size() - position;
        for (int i = segments.size() - 1; i > index; i--) {
            bytes += segments.get(i).size();
            segments.remove(i).delete();
        }
        LogFiles.LOG.warn(
                "{}: cut {} bytes that a crash had left unfinished, at position {} of {} ({}); the log ends with"
                        + " offset {}",
                folder.getFileName(),
                bytes,
                position,
                segment.path().getFileName(),
                what,
                end);
        // the recovery point names the first one scanned, so it must be there at the next start
        if (position == 0 && index > first) segments.remove(index).delete();
        else segment.truncate(position);
    }

    /** Whether a valid batch follows the faulty one, which rules out a torn tail. */
    private boolean hasValidBatchAfter(Segment segment, int position) throws IOException {
        try (FileCache.Handle file = segment.file()) {
            BatchSearch search = new BatchSearch(file.channel(), segment.size());
            return search.next(position, end, segment.baseOffset() + Integer.MAX_VALUE) >= 0;
        }
    }

    private boolean hasValidBatchesToEnd(Segment segment, long position) throws IOException {
        try (FileCache.Handle file = segment.file()) {
            BatchSearch search = new BatchSearch(file.channel(), segment.size());
            long offsetMax = segment.baseOffset() + Integer.MAX_VALUE;
            long at = search.next(position, end, offsetMax);
            while (at >= 0) {
                long until = search.endOfRun(at, end, offsetMax);
                if (until == segment.size()) return true;
                at = search.next(until - 1, end, offsetMax);
            }
            return false;
        }
    }
}
