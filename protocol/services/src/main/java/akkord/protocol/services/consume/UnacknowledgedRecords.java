package akkord.protocol.services.consume;

import akkord.protocol.share.ShareKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Counts a member's unacknowledged records, to limit how many it holds. Not thread-safe. */
final class UnacknowledgedRecords {

    private final int recordsMax;
    private final LongSupplier clock;
    private final List<LockedRange> all = new ArrayList<>();
    private long records;

    /** Records that were delivered together. Their lock expires at {@code untilMillis}. */
    private static final class LockedRange {
        final ShareKey key;
        final long first;
        final long last;
        final int lockMillis;
        long left;
        long untilMillis;

        LockedRange(ShareKey key, long first, long last, int lockMillis, long nowMillis) {
            this.key = key;
            this.first = first;
            this.last = last;
            this.lockMillis = lockMillis;
            this.left = last - first + 1;
            this.untilMillis = nowMillis + lockMillis;
        }
    }

    UnacknowledgedRecords(int recordsMax) {
        this(recordsMax, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clock milliseconds; never goes back */
    UnacknowledgedRecords(int recordsMax, LongSupplier clock) {
        this.recordsMax = recordsMax;
        this.clock = clock;
    }

    void add(ShareKey key, long first, long last, int lockMillis) {
        all.add(new LockedRange(key, first, last, lockMillis, clock.getAsLong()));
        records += last - first + 1;
    }

    void done(ShareKey key, long first, long last) {
        for (LockedRange each : all) {
            long overlap = overlap(each, key, first, last);
            records -= overlap;
            each.left -= overlap;
        }
        all.removeIf(each -> each.left == 0);
    }

    /** Renews each overlapping range as a whole, although the locks of some of its records may expire earlier. */
    void renewed(ShareKey key, long first, long last) {
        long now = clock.getAsLong();
        for (LockedRange each : all) if (overlap(each, key, first, last) > 0) each.untilMillis = now + each.lockMillis;
    }

    private static long overlap(LockedRange given, ShareKey key, long first, long last) {
        if (!given.key.equals(key)) return 0;
        long both = Math.min(given.last, last) - Math.max(given.first, first) + 1;
        return Math.min(given.left, Math.max(0, both));
    }

    /** How many records more it may be given now. */
    int room() {
        long now = clock.getAsLong();
        all.removeIf(each -> {
            boolean over = each.untilMillis <= now;
            if (over) records -= each.left;
            return over;
        });
        return (int) Math.max(0, recordsMax - records);
    }

    /** The time until the next lock expires, which makes room without an acknowledgement. */
    long millisToNextEnd() {
        long end = all.stream().mapToLong(each -> each.untilMillis).min().orElse(clock.getAsLong());
        return Math.max(1, end - clock.getAsLong());
    }
}
