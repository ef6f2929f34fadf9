package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.partition.LogPart;
import akkord.protocol.partition.Sought;
import java.io.IOException;

/** Finds the parts of a log that a search can skip, by the segments' largest timestamps and key filters. */
final class SearchParts {

    private SearchParts() {}

    /** As {@link akkord.protocol.partition.LogReader#part}. */
    static LogPart part(LogState state, long offset, Sought sought, int bytesBefore) throws IOException {
        int index = state.indexOf(offset);
        Segment segment = state.segments()[index];
        LogPart part = new LogPart(segment.baseOffset(), state.endOffset(index), true);
        if (index < state.segments().length - 1) {
            long latest = segment.maxTimestamp();
            if (latest >= 0 && latest < sought.sinceMillis()) return new LogPart(part.from(), part.below(), false);
        }
        part = SegmentFilter.part(segment, part, offset, sought);
        if (!part.mayHold() || !sought.isNewestFirst()) return part;
        long from = before(segment, state.readableBytes(index), offset, bytesBefore);
        return new LogPart(Math.max(part.from(), from), part.below(), true);
    }

    /**
     * The base offset of a batch about {@code bytes} before {@code offset}; the segment's base offset if the index has
     * none.
     */
    private static long before(Segment segment, int readable, long offset, int bytes) throws IOException {
        int position =
                segment.indexes().indexedPositionAtOrBelow(segment.indexes().positionAtOrBefore(offset) - bytes);
        if (position <= 0 || position >= readable) return segment.baseOffset();
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), position, readable);
            if (walk.read() && walk.baseOffset() <= offset) return Math.max(segment.baseOffset(), walk.baseOffset());
        } catch (BadHeaderException wrongIndex) {
            LogFiles.LOG.debug("{}: {}", segment.path(), wrongIndex.getMessage());
        }
        return segment.baseOffset();
    }

    /** Estimates the bytes between two offsets, assuming that all records of a segment have the same size. */
    static long sizeBytes(LogState state, long from, long below) {
        double bytes = 0;
        for (int i = state.indexOf(from);
                i < state.segments().length && state.segments()[i].baseOffset() < below;
                i++) {
            long base = state.segments()[i].baseOffset();
            long end = state.endOffset(i);
            long within = Math.min(below, end) - Math.max(from, base);
            if (within > 0) bytes += (double) state.readableBytes(i) * within / (end - base);
        }
        return (long) bytes;
    }
}
