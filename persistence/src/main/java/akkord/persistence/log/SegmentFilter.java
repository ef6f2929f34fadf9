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
 * The filter beside a segment, which tells what keys and times may be where, in all of it or up to some batch. It is believed only as
 * long as that batch is there: whoever cuts or replaces a segment need not think of it.
 */
final class SegmentFilter {

    /** A larger batch is not looked into: anything may be there. */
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

    /** What the filter knows of {@code offset} in a segment, {@code whole}; just that where there is none that fits. */
    static LogPart part(Segment segment, LogPart whole, long offset, Sought sought) {
        try (FileChannel file = FileChannel.open(path(segment), StandardOpenOption.READ)) {
            KeyFilter filter = fitting(segment, file);
            if (filter == null) return whole;
            long end = filter.stamp().endOffset();
            return offset < end ? filter.part(offset, sought) : new LogPart(end, whole.below(), true);
        } catch (NoSuchFileException notMade) {
            return whole;
        } catch (IOException unreadable) {
            // of the segment's own faults whoever reads it is told
            LogFiles.LOG.debug("the filter of {} is not used", segment.path(), unreadable);
            return whole;
        }
    }

    /** Null if the file is damaged, or made from something else than the segment as it is now. */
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

    /** How much of the segment the filter covers that is there; 0 if there is none that fits. Bytes. */
    static int coveredBytes(Segment segment) throws IOException {
        try (FileChannel file = FileChannel.open(path(segment), StandardOpenOption.READ)) {
            KeyFilter filter = fitting(segment, file);
            return filter == null ? 0 : filter.stamp().sizeBytes();
        } catch (NoSuchFileException notMade) {
            return 0;
        }
    }

    /** Told after each {@link #READ_BYTES} or so; takes its time, or says by its exception that the work is to be given up. */
    interface Pause {
        void worked() throws InterruptedIOException;
    }

    /**
     * Makes the filter of a segment, going on from the one that is there. What changes the segment meanwhile makes it useless, not
     * wrong.
     *
     * @param end a position behind a batch, up to which it is to tell of the segment
     * @param sectionBytes of log, for each of which the keys are kept apart: what is read to find one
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
                stamp = tell(writer, segment, from, end, rate, pause);
                writer.end(stamp);
            }
            if (fits(segment, stamp))
                Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    /** What the present filter knows. Returns up to where that is. */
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

    /** Tells of all batches there; at least one. */
    private static SegmentStamp tell(
            KeyFilterWriter writer, Segment segment, int from, int end, DiskRate rate, Pause pause) throws IOException {
        try (SegmentScan scan = new SegmentScan(segment, from, end, READ_BYTES, rate)) {
            int sincePause = 0;
            while (scan.next()) {
                ByteBuffer batches = scan.batches();
                tell(writer, batches.duplicate().position(scan.at()).limit(scan.at() + scan.size()));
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

    /** @param batch with a right checksum: what cannot be read was written so */
    private static void tell(KeyFilterWriter writer, ByteBuffer batch) throws IOException {
        try (DecodingPermit permit = DecodingPermit.open()) {
            BatchReader records = new BatchReader(batch, DECOMPRESSED_BYTES_MAX, BatchReader.Filter.NONE, permit);
            while (records.next()) writer.record(records.key(), records.timestampMillis());
        } catch (DamagedBatchException | BatchTooLargeException unreadable) {
            writer.unreadable();
        }
    }
}
