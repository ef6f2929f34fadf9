package akkord.sharding.backup;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Where the offsets of groups lie in a restored partition, whose records are numbered anew without gaps. */
final class OffsetTranslation {

    private final NavigableSet<Long> ahead = new TreeSet<>();
    private final Map<Long, Long> passed = new HashMap<>();
    private long records;

    /** Before the first record. */
    void want(long formerOffset) {
        ahead.add(formerOffset);
    }

    /** Of each restored record, in order. @return its new offset */
    long next(long formerOffset) {
        while (!ahead.isEmpty() && ahead.first() <= formerOffset) passed.put(ahead.pollFirst(), records);
        return records++;
    }

    /** The new offset of the first record at or behind one that was wanted; the end if there is none. */
    long of(long formerOffset) {
        return passed.getOrDefault(formerOffset, records);
    }

    long records() {
        return records;
    }
}
