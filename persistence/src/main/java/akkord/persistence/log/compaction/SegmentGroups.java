package akkord.persistence.log.compaction;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Groups adjacent segments for merging, so that repeated compaction does not leave many tiny segments. */
public final class SegmentGroups {

    private SegmentGroups() {}

    /**
     * Returns groups of adjacent segments that fit into one. An oversized segment forms its own group.
     *
     * @param bytesMax the maximum size of a segment
     * @param spanMillisMax the maximum time between a group's first and latest record. Retention goes by the latest
     *     record, so a segment that keeps absorbing newer ones would never be deleted
     */
    public static <S extends Cleanable.Closed> List<List<S>> of(List<S> segments, int bytesMax, long spanMillisMax)
            throws IOException {
        List<List<S>> groups = new ArrayList<>();
        List<S> group = new ArrayList<>();
        long bytes = 0;
        for (S segment : segments) {
            boolean fits = !group.isEmpty()
                    && bytes + segment.bytes() <= bytesMax
                    && segment.endOffset() - group.get(0).baseOffset() <= Integer.MAX_VALUE
                    && (spanMillisMax == Long.MAX_VALUE || spanMillis(group.get(0), segment) <= spanMillisMax);
            if (!fits) {
                group = new ArrayList<>();
                groups.add(group);
                bytes = 0;
            }
            group.add(segment);
            bytes += segment.bytes();
        }
        return groups;
    }

    private static long spanMillis(Cleanable.Closed first, Cleanable.Closed last) throws IOException {
        long from = first.firstMillis();
        // A segment without timestamps counts as being as old as its neighbours.
        return from < 0 ? 0 : last.latestMillis() - from;
    }
}
