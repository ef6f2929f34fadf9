package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.filter.KeyFilter;
import akkord.persistence.log.filter.KeyFilterWriter;
import akkord.persistence.log.filter.SegmentStamp;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.partition.LogPart;
import akkord.protocol.partition.Sought;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The filter file beside a segment, which says where keys and timestamps may be, up to some batch. The filter is used
 * only while that batch is still in the segment, so truncation and compaction need not invalidate it.
 */
final class SegmentFilter {

    /** A larger batch is not read, and counts as possibly holding any key. */
    private static final int DECOMPRESSED_BYTES_MAX = 32 << 20;

    private static final int READ_BYTES = 256 << 10;

    private SegmentFilter() {}

    private static Path path(Segment segment) {
        return LogFiles.beside(segment.path(), LogFiles.FILTER_SUFFIX);
    }

    private static Path unfinished(Segment segment) {
        return LogFiles.beside(segment.path(), LogFiles.FILTER_SUFFIX + ".tmp");
    }

    static void delete(Segment segment) throws IOException {
        Files.deleteIfExists(path(segment));
        Files.deleteIfExists(unfinished(segment));
    }

    /**
     * The part of the segment that holds {@code offset}, according to the filter; {@code whole} if there is no valid
     * filter.
     */
    static LogPart part(Segment segment, LogPart whole, long offset, Sought sought) {
        try (FileChannel file = FileChannel.open(path(segment), StandardOpenOption.READ)) {
            KeyFilter filter = fitting(segment, file);
            if (filter == null) return whole;
            long end = filter.stamp().endOffset();
            return offset < end ? filter.part(offset, sought) : new LogPart(end, whole.below(), true);
        } catch (NoSuchFileException notMade) {
            return whole;
        } catch (IOException unreadable) {
            // Damage in the segment itself is reported when it is read.
            LogFiles.LOG.debug("the filter of {} is not used", segment.path(), unreadable);
            return whole;
        }
    }

    /** Reads the filter; null if it is damaged or does not match the segment's current contents. */
    private static @Nullable KeyFilter fitting(Segment segment, FileChannel file) throws IOException {
        KeyFilter filter = KeyFilter.read(file);
        return filter != null && fits(segment, filter.stamp()) ? filter : null;
    }

    private static boolean fits(Segment segment, SegmentStamp stamp) throws IOException {
        int size = segment.size();
        if (stamp.sizeBytes() > size || stamp.lastPosition() < 0 || stamp.lastPosition() >= size) return false;
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), stamp.lastPosition(), size);
            return walk.read()
                    && stamp.equals(new SegmentStamp(
                            segment.baseOffset(),
                            walk.lastOffset() + 1,
                            (int) walk.position() + walk.size(),
                            (int) walk.position(),
                            walk.leaderEpoch(),
                            walk.crc()));
        } catch (BadHeaderException another) {
            return false;
        }
    }

    /** The number of the segment's bytes that its filter covers; 0 if there is no valid filter. */
    static int coveredBytes(Segment segment) throws IOException {
        try (FileChannel file = FileChannel.open(path(segment), StandardOpenOption.READ)) {
            KeyFilter filter = fitting(segment, file);
            return filter == null ? 0 : filter.stamp().sizeBytes();
        } catch (NoSuchFileException notMade) {
            return 0;
        }
    }

    /** Called about every {@link #READ_BYTES}. May sleep, or throw to abandon the work. */
    interface Pause {
        void worked() throws InterruptedIOException;
    }

    /**
     * Builds the segment's filter, extending the existing one. A concurrent change of the segment makes the filter
     * unusable, never wrong.
     *
     * @param end the position, at a batch boundary, up to which the filter covers the segment
     * @param sectionBytes the log bytes in one section, which is how much a search reads to find a key
     */
    static void make(Segment segment, int end, int sectionBytes, DiskRate rate, Pause pause) throws IOException {
        Path path = path(segment);
        Path fresh = unfinished(segment);
        try {
            SegmentStamp stamp;
            try (FileChannel file = FileChannel.open(
                    fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
                KeyFilterWriter writer = new KeyFilterWriter(file, sectionBytes);
                int from = takeOver(segment, writer);
                if (from >= end) return;
                stamp = addToFilter(writer, segment, from, end, rate, pause);
                writer.end(stamp);
            }
            if (fits(segment, stamp))
                Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** Copies the existing filter into {@code writer}. Returns the position up to which it covers the segment. */
    private static int takeOver(Segment segment, KeyFilterWriter writer) throws IOException {
        try (FileChannel file = FileChannel.open(path(segment), StandardOpenOption.READ)) {
            KeyFilter former = fitting(segment, file);
            if (former == null) return 0;
            writer.takeOver(former);
            return former.stamp().sizeBytes();
        } catch (NoSuchFileException notMade) {
            return 0;
        }
    }

    /** Adds the batches between two positions to the filter. There must be at least one. */
    private static SegmentStamp addToFilter(
            KeyFilterWriter writer, Segment segment, int from, int end, DiskRate rate, Pause pause) throws IOException {
        try (SegmentScan scan = new SegmentScan(segment, from, end, READ_BYTES, rate)) {
            int sincePause = 0;
            while (scan.next()) {
                ByteBuffer batches = scan.batches();
                addToFilter(writer, batches.duplicate().position(scan.at()).limit(scan.at() + scan.size()));
                long endOffset = RecordBatch.lastOffset(batches, scan.at()) + 1;
                writer.batchEnds(endOffset, scan.size());
                if (scan.isLast())
                    return new SegmentStamp(
                            segment.baseOffset(),
                            endOffset,
                            end,
                            (int) scan.position(),
                            RecordBatch.partitionLeaderEpoch(batches, scan.at()),
                            RecordBatch.crc(batches, scan.at()));
                sincePause += scan.size();
                if (sincePause < READ_BYTES) continue;
                pause.worked();
                sincePause = 0;
            }
            throw new IllegalArgumentException("no batch ends at " + end + " in " + segment.path());
        }
    }

    /** @param batch has a valid checksum, so an unreadable one was already written that way */
    private static void addToFilter(KeyFilterWriter writer, ByteBuffer batch) throws IOException {
        try (DecodingPermit permit = DecodingPermit.open()) {
            BatchReader records = new BatchReader(batch, DECOMPRESSED_BYTES_MAX, BatchReader.Filter.NONE, permit);
            while (records.next()) writer.record(records.key(), records.timestampMillis());
        } catch (DamagedBatchException | BatchTooLargeException unreadable) {
            writer.unreadable();
        }
    }
}
