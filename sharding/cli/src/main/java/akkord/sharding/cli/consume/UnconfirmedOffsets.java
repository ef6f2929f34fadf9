package akkord.sharding.cli.consume;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The offsets that a group member has printed but not yet committed, as ranges per partition. */
final class UnconfirmedOffsets {

    /** By partition, maps the first offset of a range to its exclusive end. */
    private final Map<Integer, TreeMap<Long, Long>> ranges = new HashMap<>();

    /** By partition, the leader epoch in which the latest of those records was written. */
    private final Map<Integer, Integer> epochs = new HashMap<>();

    /** Call before a record is printed. One of a later epoch shows that the log has lost the printed records from its offset on. */
    void noteEpoch(int partition, long offset, int leaderEpoch) {
        if (leaderEpoch > epochs.getOrDefault(partition, leaderEpoch)) confirm(partition, offset, Long.MAX_VALUE);
        epochs.merge(partition, leaderEpoch, Math::max);
    }

    void forgetEpoch(int partition) {
        epochs.remove(partition);
    }

    /** The leader epoch of {@link #end}, or -1. */
    int epoch(int partition) {
        return epochs.getOrDefault(partition, -1);
    }

    void add(int partition, long offset) {
        TreeMap<Long, Long> known = ranges.computeIfAbsent(partition, number -> new TreeMap<>());
        Map.Entry<Long, Long> before = known.floorEntry(offset);
        if (before == null || before.getValue() < offset) known.put(offset, offset + 1);
        else if (before.getValue() == offset) known.put(before.getKey(), offset + 1);
    }

    boolean contains(int partition, long offset) {
        TreeMap<Long, Long> known = ranges.get(partition);
        Map.Entry<Long, Long> before = known == null ? null : known.floorEntry(offset);
        return before != null && offset < before.getValue();
    }

    /** The offset after the last of this partition; 0 when there is none. */
    long end(int partition) {
        TreeMap<Long, Long> known = ranges.get(partition);
        return known == null || known.isEmpty() ? 0 : known.lastEntry().getValue();
    }

    /** Removes the committed offsets from {@code first} to the exclusive {@code end}. */
    void confirm(int partition, long first, long end) {
        TreeMap<Long, Long> known = ranges.get(partition);
        if (known == null) return;
        Map.Entry<Long, Long> before = known.lowerEntry(first);
        if (before != null && before.getValue() > first) {
            known.put(before.getKey(), first);
            known.put(first, before.getValue());
        }
        for (Map.Entry<Long, Long> each = known.ceilingEntry(first);
                each != null && each.getKey() < end;
                each = known.ceilingEntry(first)) {
            known.remove(each.getKey());
            if (each.getValue() > end) known.put(end, each.getValue());
        }
    }

    void clear() {
        ranges.clear();
        epochs.clear();
    }
}
