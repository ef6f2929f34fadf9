package akkord.persistence.log;

import akkord.persistence.log.SegmentReader.Found;
import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.FileCache;
import akkord.protocol.batch.MarkerBatch;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogReader.TimestampedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Finds records by timestamp. The files and indexes also cover records that must not be found: deleted ones,
 * uncommitted ones and those appended since the request. The search stays within the log's range, since a miss outside
 * it is no sign of damage. Thread-safe.
 */
final class TimeSearch {

    private final BatchTimes batchTimes;

    TimeSearch(BatchTimes batchTimes) {
        this.batchTimes = batchTimes;
    }

    /** The first record at or after {@code timestampMillis} below {@code below}. */
    Optional<TimestampedOffset> firstAtOrAfter(LogState state, long timestampMillis, long below) throws IOException {
        return first(state, timestampMillis, below, false);
    }

    /** @param markersToo whether transaction markers count as records */
    private Optional<TimestampedOffset> first(LogState state, long timestampMillis, long below, boolean markersToo)
            throws IOException {
        for (int index = state.indexOf(state.logStartOffset()); index < state.segments().length; index++) {
            Segment segment = state.segments()[index];
            long end = Math.min(below, state.endOffset(index));
            if (segment.baseOffset() >= below) break;
            if (segment.maxTimestamp() < timestampMillis) continue;
            long from = Math.max(segment.indexes().offsetBefore(timestampMillis), state.logStartOffset());
            if (from >= end) continue;
            Optional<TimestampedOffset> found = firstIn(state, index, from, end, timestampMillis, markersToo);
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    private Optional<TimestampedOffset> firstIn(
            LogState state, int index, long from, long end, long timestampMillis, boolean markersToo)
            throws IOException {
        Segment segment = state.segments()[index];
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = walk(state, index, file, from);
            while (walk.read() && walk.baseOffset() < end) {
                if (walk.maxTimestamp() >= timestampMillis) {
                    if (markersToo && MarkerBatch.is(batch(file, walk), 0) && walk.baseOffset() >= from)
                        return Optional.of(
                                new TimestampedOffset(walk.baseOffset(), walk.maxTimestamp(), walk.leaderEpoch()));
                    Optional<TimestampedOffset> found = firstInBatch(file, walk, timestampMillis, from, end);
                    if (found.isPresent()) return found;
                }
                walk.advance();
            }
            return Optional.empty();
        } catch (BadHeaderException damage) {
            throw new DamagedLogException(segment.path(), damage.position, damage.what);
        }
    }

    private static HeaderWalk walk(LogState state, int index, FileCache.Handle file, long from) throws IOException {
        Found start = SegmentReader.find(state, index, file, from);
        return new HeaderWalk(file.channel(), start.position(), state.readableBytes(index));
    }

    private Optional<TimestampedOffset> firstInBatch(
            FileCache.Handle file, HeaderWalk walk, long timestampMillis, long from, long end) throws IOException {
        int epoch = walk.leaderEpoch();
        return batchTimes
                .firstAtOrAfter(batch(file, walk), timestampMillis, from)
                .filter(found -> found.offset() < end)
                .map(found -> new TimestampedOffset(found.offset(), found.timestampMillis(), epoch));
    }

    private static ByteBuffer batch(FileCache.Handle file, HeaderWalk walk) throws IOException {
        ByteBuffer batch = ByteBuffer.allocate(walk.size());
        while (batch.hasRemaining()) {
            if (file.channel().read(batch, walk.position() + batch.position()) < 0)
                throw new IOException("the segment was cut while it was read");
        }
        return batch.flip();
    }

    /** The first record with the largest timestamp below {@code below}. As in Kafka, it may be a transaction marker. */
    Optional<TimestampedOffset> latest(LogState state, long below) throws IOException {
        long latest = -1;
        for (int index = state.indexOf(state.logStartOffset()); index < state.segments().length; index++) {
            Segment segment = state.segments()[index];
            if (segment.baseOffset() >= below) break;
            // A segment's own maximum applies only if the segment is closed and entirely within the range.
            boolean whole = segment.baseOffset() >= state.logStartOffset()
                    && index < state.segments().length - 1
                    && state.endOffset(index) <= below;
            long itsLatest = whole ? segment.maxTimestamp() : latestIn(state, index, below, latest);
            latest = Math.max(latest, itsLatest);
        }
        return latest < 0 ? Optional.empty() : first(state, latest, below, true);
    }

    /**
     * The largest timestamp in the segment between the log start and {@code below}; at most {@code known} if it has no
     * later one.
     */
    private long latestIn(LogState state, int index, long below, long known) throws IOException {
        Segment segment = state.segments()[index];
        if (segment.maxTimestamp() <= known) return -1;
        long end = Math.min(below, state.endOffset(index));
        long from = Math.max(segment.indexes().latestIndexedBelow(end), state.logStartOffset());
        if (from >= end) return -1;
        long latest = known;
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = walk(state, index, file, from);
            while (walk.read() && walk.baseOffset() < end) {
                if (walk.maxTimestamp() > latest)
                    latest = walk.baseOffset() >= state.logStartOffset()
                            ? walk.maxTimestamp()
                            : latestOfRest(batch(file, walk), state.logStartOffset(), latest, walk.maxTimestamp());
                walk.advance();
            }
            return latest;
        } catch (BadHeaderException damage) {
            throw new DamagedLogException(segment.path(), damage.position, damage.what);
        }
    }

    /**
     * The largest timestamp of a batch's records from {@code from} on, if above {@code known}. The batch's own maximum
     * may belong to a deleted record. Only one batch can span the log start, so a binary search over the timestamps is
     * affordable.
     */
    private long latestOfRest(ByteBuffer batch, long from, long known, long ofWholeBatch) throws IOException {
        long latest = known;
        long tooLate = ofWholeBatch + 1;
        long next = ofWholeBatch;
        while (latest < next) {
            Optional<TimestampedOffset> found = batchTimes.firstAtOrAfter(batch.duplicate(), next, from);
            if (found.isPresent()) latest = found.get().timestampMillis();
            else tooLate = next;
            next = latest + (tooLate - latest) / 2;
        }
        return latest;
    }
}
