package akkord.sharding.backup;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Translates group offsets for a restored partition, if its records are renumbered without gaps. */
final class OffsetTranslation {

    private final NavigableSet<Long> ahead = new TreeSet<>();
    private final Map<Long, Long> passed = new HashMap<>();
    private long records;
    private boolean isKept;

    /** The partition has its former offsets, and ends at this one. */
    void keepOffsets(long endOffset) {
        isKept = true;
        records = endOffset;
    }

    /** Registers an offset to translate. Call it before the first {@link #next}. */
    void want(long formerOffset) {
        ahead.add(formerOffset);
    }

    /**
     * Call it for each restored record, in order.
     *
     * @return the record's new offset
     */
    long next(long formerOffset) {
        while (!ahead.isEmpty() && ahead.first() <= formerOffset) passed.put(ahead.pollFirst(), records);
        return records++;
    }

    /** The new offset of the first record at or after a registered offset; the end offset if there is none. */
    long of(long formerOffset) {
        return isKept ? Math.min(formerOffset, records) : passed.getOrDefault(formerOffset, records);
    }

    long records() {
        return records;
    }
}
