package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.compaction.Cleanable;
import akkord.persistence.log.file.FileCache;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** A segment that is no longer written to, as compaction sees it. */
record ClosedSegment(Segment segment, long endOffset, int bytes) implements Cleanable.Closed {

    /** The closed segments that end at or below {@code offset}. */
    static List<ClosedSegment> upTo(LogState log, long offset) {
        List<ClosedSegment> closed = new ArrayList<>();
        for (int i = 0; i < log.segments().length - 1 && log.endOffset(i) <= offset; i++)
            closed.add(new ClosedSegment(log.segments()[i], log.endOffset(i), log.readableBytes(i)));
        return closed;
    }

    @Override
    public long baseOffset() {
        return segment.baseOffset();
    }

    @Override
    public long latestMillis() throws IOException {
        long latest = segment.maxTimestamp();
        // records without a time are as old as their file, as in Kafka
        return latest >= 0 ? latest : Files.getLastModifiedTime(segment.path()).toMillis();
    }

    @Override
    public long firstMillis() throws IOException {
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), 0, bytes);
            return walk.read() ? walk.maxTimestamp() : -1;
        } catch (BadHeaderException damaged) {
            // The full read of the segment reports the damage.
            return -1;
        }
    }
}
