package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.util.Arrays;

/** Cuts the end of a log at a batch boundary. */
final class Truncation {

    private Truncation() {}

    /**
     * The state after removing the batch that holds {@code offset} and all later ones. {@code offset} must be inside
     * the log. The new end is that of the last remaining batch, which is lower if compaction left a gap.
     */
    static LogState at(LogState state, long offset) throws IOException {
        int index = state.indexOf(offset);
        Segment segment = state.segments()[index];
        int position = 0;
        long end = segment.baseOffset();
        if (offset > segment.baseOffset()) {
            try (FileCache.Handle file = segment.file()) {
                position = SegmentReader.find(state, index, file, offset).position();
                end = endBefore(segment, file, position);
            } catch (BadHeaderException damage) {
                throw new DamagedLogException(segment.path(), damage.position, damage.what);
            }
        }
        return new LogState(Arrays.copyOf(state.segments(), index + 1), position, state.logStartOffset(), end);
    }

    private static long endBefore(Segment segment, FileCache.Handle file, int position) throws IOException {
        if (position == 0) return segment.baseOffset();
        try {
            return endOfLast(segment, file, segment.indexes().indexedPositionAtOrBelow(position - 1), position);
        } catch (BadHeaderException wrongIndex) {
            return endOfLast(segment, file, 0, position);
        }
    }

    private static long endOfLast(Segment segment, FileCache.Handle file, int from, int position) throws IOException {
        HeaderWalk walk = new HeaderWalk(file.channel(), from, position);
        long end = segment.baseOffset();
        while (walk.read()) {
            end = walk.lastOffset() + 1;
            walk.advance();
        }
        return end;
    }

    /** Truncates the files to the state {@code cut}. */
    static void run(LogState state, LogState cut) throws IOException {
        for (int i = state.segments().length - 1; i >= cut.segments().length; i--) state.segments()[i].delete();
        cut.active().aborted().cutTo(cut.logEndOffset());
        cut.active().truncate(cut.activeBytes());
    }
}
