package akkord.persistence.tier;

import akkord.protocol.backup.StoredTopics.Cut;
import akkord.protocol.transaction.TransactionNumber;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Decides which committed transactions the store has whole. All records of a transaction are appended before its first marker. So it
 * is whole if, at the time of one of its markers, every partition was uploaded or had no waiting record of it.
 */
final class WholeTransactions {

    /** The markers of one transaction are written at once, so markers that are this far apart belong to two. */
    private static final long APART_MILLIS = 1_000;

    /** A cut has the times of markers from here on, apart from the numbers of transactions. */
    private static final long FIRST_TIME = 1L << Integer.SIZE;

    private record Doubt(long fromMillis, UploadProgress.Waiting transactions) {}

    private record Marker(long millis, TierKey partition) {}

    private final int partitions;
    private final long untilMillis;
    private final long seenMillis;
    private final Map<Long, List<Doubt>> doubts = new HashMap<>();
    private final Map<Long, Integer> lastBefore = new HashMap<>();
    private final Map<Long, RangeSet<Long>> whole = new HashMap<>();
    private final Map<Long, UnnumberedMarkers> unnumbered = new HashMap<>();

    WholeTransactions(List<SourcePartition> sources) {
        long until = Long.MAX_VALUE;
        long seen = Long.MAX_VALUE;
        for (SourcePartition source : sources) {
            long complete = source.completeUntilMillis();
            UploadProgress.Partition progress = source.progress;
            until = Math.min(until, complete);
            seen = Math.min(seen, progress == null ? complete : Math.max(complete, progress.seenMillis()));
            if (progress != null)
                progress.transactions()
                        .forEach((producerId, waiting) -> doubts.computeIfAbsent(producerId, none -> new ArrayList<>())
                                .add(new Doubt(complete, waiting)));
        }
        this.partitions = sources.size();
        this.untilMillis = until;
        this.seenMillis = seen;
    }

    static boolean has(Cut cut, Commit commit) {
        RangeSet<Long> whole = cut.whole().get(commit.producerId());
        if (!commit.hasSharedNumber()) return whole != null && whole.contains(FIRST_TIME + commit.markerMillis());
        return commit.markerMillis() < cut.untilMillis() || (whole != null && whole.contains((long) commit.number()));
    }

    void add(TierKey partition, Commit commit) {
        long producerId = commit.producerId();
        if (commit.markerMillis() == Long.MAX_VALUE) return;
        if (!commit.hasSharedNumber())
            unnumbered
                    .computeIfAbsent(producerId, none -> new UnnumberedMarkers())
                    .add(new Marker(commit.markerMillis(), partition), isCovered(commit));
        else if (commit.markerMillis() < untilMillis)
            lastBefore.merge(
                    producerId, commit.number(), (one, other) -> TransactionNumber.isAfter(one, other) ? one : other);
        else {
            RangeSet<Long> numbers = wholeOf(producerId);
            if (isCovered(commit)) numbers.add(only(commit.number()));
        }
    }

    private boolean isCovered(Commit commit) {
        return commit.markerMillis() < seenMillis
                && doubts.getOrDefault(commit.producerId(), List.of()).stream()
                        .noneMatch(doubt -> commit.markerMillis() >= doubt.fromMillis()
                                && doubt.transactions().mayInclude(commit));
    }

    private RangeSet<Long> wholeOf(long producerId) {
        return whole.computeIfAbsent(producerId, none -> TreeRangeSet.create());
    }

    private static Range<Long> only(long number) {
        return Range.closedOpen(number, number + 1);
    }

    /** By producer id, the time of the last marker that stays committed, where its transaction may also have one that does not. */
    Map<Long, Long> doubtful() {
        Map<Long, Long> doubtful = new HashMap<>();
        unnumbered.forEach((producerId, markers) -> {
            if (markers.maySplit()) doubtful.put(producerId, markers.wholeBelowMillis() - 1);
        });
        return doubtful;
    }

    /** Call it once, after all commits were added. */
    Cut cut() {
        // That transaction may have markers on both sides of the time.
        lastBefore.forEach((producerId, number) -> {
            if (whole.containsKey(producerId)) wholeOf(producerId).add(only(number));
        });
        unnumbered.forEach((producerId, markers) ->
                wholeOf(producerId).add(Range.closedOpen(FIRST_TIME, FIRST_TIME + markers.wholeBelowMillis())));
        whole.values().removeIf(RangeSet::isEmpty);
        return new Cut(untilMillis, whole);
    }

    /**
     * A mirrored producer's markers without shared numbers, around the time up to which the store is complete. Only their times tell which belong together,
     * so the cut goes through the widest pause between them.
     */
    private final class UnnumberedMarkers {

        /** The last ones. One more than there are partitions, so that they are of two transactions at least. */
        private final PriorityQueue<Marker> covered = new PriorityQueue<>(Comparator.comparingLong(Marker::millis));

        private long firstUncoveredMillis = Long.MAX_VALUE;

        private final Set<TierKey> marked = new HashSet<>();

        /** A covered marker's transaction is whole in the store, so only aborting another marker of it can split it. */
        boolean maySplit() {
            return firstUncoveredMillis != Long.MAX_VALUE && marked.size() > 1 && wholeBelowMillis() > 0;
        }

        void add(Marker marker, boolean isCovered) {
            marked.add(marker.partition());
            if (!isCovered) firstUncoveredMillis = Math.min(firstUncoveredMillis, marker.millis());
            // A marker is added again for each segment that its transaction spans.
            else if (!covered.contains(marker)) covered.add(marker);
            if (covered.size() > partitions + 1) covered.remove();
        }

        long wholeBelowMillis() {
            if (marked.size() == 1 && firstUncoveredMillis != Long.MAX_VALUE) return Math.max(0, firstUncoveredMillis);
            List<Marker> latestFirst = covered.stream()
                    .sorted(Comparator.comparingLong(Marker::millis).reversed())
                    .toList();
            Set<TierKey> passed = new HashSet<>();
            long later = firstUncoveredMillis;
            long widest = -1;
            long below = 0;
            for (Marker marker : latestFirst) {
                if (later - marker.millis() > widest) {
                    widest = later - marker.millis();
                    below = marker.millis() + 1;
                }
                // A transaction has one marker in a partition, so a pause between two has been passed.
                if (widest >= APART_MILLIS || !passed.add(marker.partition())) return Math.max(0, below);
                later = marker.millis();
            }
            return 0;
        }
    }
}
