package akkord.persistence.log;

import akkord.persistence.log.compaction.BatchRule;
import akkord.persistence.log.file.Force;
import akkord.protocol.partition.AbortedBatches;
import akkord.protocol.partition.LogReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a group of adjacent segments into one. The new segment is created only at the first change, so a single
 * segment that loses nothing is left as it is. Not thread-safe.
 */
final class RewrittenSegment {

    /** Limits the unforced bytes, so that the final force does not flood the disk. */
    private static final long UNFORCED_BYTES_MAX = 32 << 20;

    private final Beginning beginning;
    private final Force force;
    private final List<ClosedSegment> group;
    private final CompactionBudget budget;
    private final ByteBuffer out;
    private @Nullable SegmentReplacement replacement;
    private long unforced;

    /** Starts the replacement of adjacent closed segments. */
    @FunctionalInterface
    interface Beginning {
        SegmentReplacement of(List<Segment> former) throws IOException;
    }

    RewrittenSegment(Beginning beginning, Force force, List<ClosedSegment> group, CompactionBudget budget) {
        this.beginning = beginning;
        this.force = force;
        this.group = group;
        this.budget = budget;
        this.out = ByteBuffer.allocate(budget.halfBuffer());
    }

    /** Returns the group's replacement, or null if nothing changed. Deletes the replacement after an exception. */
    @Nullable
    SegmentReplacement write(BatchRule survivors, LogReader log) throws IOException {
        try {
            if (group.size() > 1) begin();
            for (ClosedSegment one : group) copy(one, survivors, log);
            if (replacement == null) return null;
            flush();
            replacement.written();
            return replacement;
        } catch (IOException | RuntimeException failed) {
            giveUp(failed);
            throw failed;
        }
    }

    private void giveUp(Exception cause) {
        if (replacement == null) return;
        try {
            replacement.giveUp();
        } catch (IOException nextStart) {
            cause.addSuppressed(nextStart);
        }
    }

    private void begin() throws IOException {
        replacement = beginning.of(group.stream().map(ClosedSegment::segment).toList());
    }

    private void copy(ClosedSegment one, BatchRule survivors, LogReader log) throws IOException {
        boolean isLast = one == group.get(group.size() - 1);
        AbortedBatches aborted = new AbortedBatches(log, one.endOffset());
        try (SegmentScan scan = new SegmentScan(one.segment(), one.bytes(), budget)) {
            while (scan.next()) {
                ByteBuffer batches = scan.batches();
                switch (survivors.of(batches, scan.at(), aborted.has(batches, scan.at()))) {
                    case SAME -> {
                        if (replacement != null) keep(batches, scan.at(), scan.size());
                    }
                    case CHANGED -> keepChanged(survivors.changed(), one, scan);
                    case GONE -> {
                        // A segment keeps its last batch, so that a read from any of its offsets leads on to the next
                        // segment.
                        if (isLast && scan.isLast()) keepChanged(survivors.remainder(batches, scan.at()), one, scan);
                        else if (replacement == null) beginAt(one, scan.position());
                    }
                }
            }
        }
    }

    private void keepChanged(ByteBuffer batch, ClosedSegment from, SegmentScan scan) throws IOException {
        if (replacement == null) {
            if (isSame(batch, scan)) return;
            beginAt(from, scan.position());
        }
        keep(batch, 0, batch.limit());
    }

    /** The last batch of a segment may have been emptied before. */
    private static boolean isSame(ByteBuffer batch, SegmentScan scan) {
        return batch.limit() == scan.size()
                && batch.duplicate().position(0).equals(scan.batches().slice(scan.at(), scan.size()));
    }

    /** Starts the replacement and copies the batches before the first change. */
    private void beginAt(ClosedSegment from, long position) throws IOException {
        begin();
        try (SegmentScan before = new SegmentScan(from.segment(), 0, position, budget.halfBuffer(), budget.rate())) {
            while (before.next()) keep(before.batches(), before.at(), before.size());
        }
    }

    private void keep(ByteBuffer batches, int at, int size) throws IOException {
        if (out.remaining() < size) flush();
        if (out.remaining() < size) {
            append(batches.duplicate().limit(at + size).position(at), size);
            return;
        }
        out.put(out.position(), batches, at, size);
        out.position(out.position() + size);
    }

    private void flush() throws IOException {
        if (out.position() == 0) return;
        out.flip();
        append(out, out.limit());
        out.clear();
    }

    private void append(ByteBuffer batches, int bytes) throws IOException {
        SegmentReplacement into = replacement;
        if (into == null) throw new IllegalStateException("the replacement segment was not created");
        if (into.fresh().size() > Integer.MAX_VALUE - bytes)
            throw new IOException(into.fresh().path() + " would be larger than 2 GiB");
        budget.rate().take(bytes);
        into.fresh().append(new ByteBuffer[] {batches}, bytes);
        unforced += bytes;
        if (unforced < UNFORCED_BYTES_MAX) return;
        into.fresh().force(force);
        unforced = 0;
    }
}
