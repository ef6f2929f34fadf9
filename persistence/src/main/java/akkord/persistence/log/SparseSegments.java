package akkord.persistence.log;

import akkord.persistence.log.compaction.BatchRule;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.offsets.OffsetSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the segments of a queue's log in which settled messages take at least half of the bytes. One thread at a time. */
final class SparseSegments {

    /** A segment that has lost less than an eighth of its unsettled messages is read again only after this time. */
    private static final long MEASURE_AGAIN_MILLIS = 5 * 60_000;

    /** A segment below this fraction of the full size is merged with a neighbour that is rewritten. */
    private static final int SMALL_FRACTION = 8;

    private record Measure(long unsettled, long keptBytes, long atMillis) {}

    private final OpenLog log;
    private Map<ClosedSegment, Measure> measures = Map.of();

    SparseSegments(OpenLog log) {
        this.log = log;
    }

    /** Returns the groups of adjacent segments that are to become one segment each. */
    List<List<ClosedSegment>> groups(
            List<ClosedSegment> segments, OffsetSet unsettled, BatchRule rule, CompactionBudget budget)
            throws IOException {
        Map<ClosedSegment, Measure> measured = new HashMap<>();
        for (ClosedSegment one : segments)
            measured.put(
                    one,
                    measure(
                            one,
                            unsettled.between(one.baseOffset(), one.endOffset()).size(),
                            rule,
                            budget));
        measures = measured;

        int bytesMax = log.settings().segmentBytes();
        List<List<ClosedSegment>> groups = new ArrayList<>();
        List<ClosedSegment> group = List.of();
        long groupBytes = 0;
        for (ClosedSegment one : segments) {
            if (!isSparse(one) && one.bytes() >= bytesMax / SMALL_FRACTION) {
                group = List.of();
                continue;
            }
            groupBytes += keptBytes(one);
            if (group.isEmpty()
                    || groupBytes > bytesMax
                    || one.endOffset() - group.get(0).baseOffset() > Integer.MAX_VALUE) {
                group = new ArrayList<>();
                groups.add(group);
                groupBytes = keptBytes(one);
            }
            group.add(one);
        }
        groups.removeIf(each -> each.stream().noneMatch(this::isSparse));
        return groups;
    }

    private boolean isSparse(ClosedSegment one) {
        return keptBytes(one) <= one.bytes() / 2;
    }

    private long keptBytes(ClosedSegment one) {
        return Objects.requireNonNull(measures.get(one)).keptBytes();
    }

    private Measure measure(ClosedSegment one, long unsettled, BatchRule rule, CompactionBudget budget)
            throws IOException {
        long now = log.nowMillis();
        Measure last = measures.getOrDefault(one, new Measure(one.endOffset() - one.baseOffset(), one.bytes(), now));
        long settled = last.unsettled() - unsettled;
        if (settled == 0 || (8 * settled < last.unsettled() && now - last.atMillis() < MEASURE_AGAIN_MILLIS))
            return last;
        long kept = 0;
        try (SegmentScan scan = new SegmentScan(one.segment(), 0, one.bytes(), budget.halfBuffer(), budget.rate())) {
            while (scan.next())
                kept += switch (rule.of(scan.batches(), scan.at(), false)) {
                    case SAME -> scan.size();
                    case CHANGED -> rule.changed().limit();
                    case GONE -> scan.isLast() ? RecordBatch.HEADER_BYTES : 0;
                };
        }
        return new Measure(unsettled, kept, now);
    }
}
