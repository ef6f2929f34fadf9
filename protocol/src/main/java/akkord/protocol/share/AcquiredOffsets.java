package akkord.protocol.share;

import akkord.protocol.share.ShareReply.AcquiredRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The offsets that a member has acquired, sorted by what a read of the log found. Each is in exactly one of the three lists, so no
 * lock is left to expire. A door sends the first list and hands the whole to {@link ShareKeepers#settle}.
 *
 * @param delivered offsets that are sent to the member
 * @param unread offsets beyond the read, which go back to the keeper as not delivered
 * @param gaps offsets without a record for the group: compacted away, aborted, or transaction markers
 * @param gapAhead the rest of a gap that continues behind the last acquired offset; null if there is none
 */
public record AcquiredOffsets(
        List<AcquiredRange> delivered,
        List<OffsetRange> unread,
        List<OffsetRange> gaps,
        @Nullable OffsetRange gapAhead) {

    /** Keeps the number of offsets in one request within an int. */
    private static final long GAP_AHEAD_MAX = 1 << 30;

    /**
     * @param acquired ascending, at least one
     * @param found ascending: the offsets of all records for the group, from the first acquired offset up to {@code readEnd}
     * @param readEnd the first offset that the read has not covered
     */
    public static AcquiredOffsets of(List<AcquiredRange> acquired, List<OffsetRange> found, long readEnd) {
        List<AcquiredRange> delivered = new ArrayList<>();
        List<OffsetRange> unread = new ArrayList<>();
        List<OffsetRange> gaps = new ArrayList<>();
        int at = 0;
        for (AcquiredRange range : acquired) {
            long next = range.firstOffset();
            long lastRead = Math.min(range.lastOffset(), readEnd - 1);
            while (next <= lastRead) {
                while (at < found.size() && found.get(at).last() < next) at++;
                long nextRecord = at < found.size() ? found.get(at).first() : readEnd;
                boolean isGap = nextRecord > next;
                long last = Math.min(
                        lastRead, isGap ? nextRecord - 1 : found.get(at).last());
                if (isGap) gaps.add(new OffsetRange(next, last));
                else delivered.add(new AcquiredRange(next, last, range.deliveryCount()));
                next = last + 1;
            }
            if (next <= range.lastOffset()) unread.add(new OffsetRange(next, range.lastOffset()));
        }
        long last = acquired.get(acquired.size() - 1).lastOffset();
        boolean endsInGap = !gaps.isEmpty() && gaps.get(gaps.size() - 1).last() == last;
        long gapEnd = at < found.size() ? found.get(at).first() : readEnd;
        OffsetRange ahead = endsInGap && gapEnd > last + 1
                ? new OffsetRange(last + 1, Math.min(gapEnd - 1, last + GAP_AHEAD_MAX))
                : null;
        return new AcquiredOffsets(delivered, unread, gaps, ahead);
    }

    /** Collects the argument {@code found}, joining neighbours. */
    public static final class Found {

        private final List<OffsetRange> ranges = new ArrayList<>();
        private long first = -1;
        private long last = -1;

        /** @param from above all offsets that were added before */
        public void add(long from, long to) {
            if (first >= 0 && from != last + 1) flush();
            if (first < 0) first = from;
            last = to;
        }

        public List<OffsetRange> ranges() {
            if (first >= 0) flush();
            return ranges;
        }

        private void flush() {
            ranges.add(new OffsetRange(first, last));
            first = -1;
        }
    }
}
