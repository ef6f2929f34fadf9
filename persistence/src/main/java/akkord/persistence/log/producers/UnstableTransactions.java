package akkord.persistence.log.producers;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The transactions of a log whose outcome is not final: open ones, and ended ones whose marker may not be replicated
 * yet. Readers of committed records stay below the first of them.
 */
final class UnstableTransactions {

    private final NavigableSet<Long> open = new TreeSet<>();
    /** The marker offset of each ended transaction, by its first offset. */
    private final NavigableMap<Long, Long> ended = new TreeMap<>();

    void clear() {
        open.clear();
        ended.clear();
    }

    void began(long firstOffset) {
        open.add(firstOffset);
    }

    void ended(long firstOffset, long markerOffset) {
        open.remove(firstOffset);
        ended.put(firstOffset, markerOffset);
    }

    /** Adds an ended transaction from a snapshot. */
    void hasEnded(EndedTransaction one) {
        ended.put(one.firstOffset(), one.markerOffset());
    }

    /** Undoes {@link #began}. */
    void didNotBegin(long firstOffset) {
        open.remove(firstOffset);
    }

    /** Undoes {@link #ended}. */
    void didNotEnd(long firstOffset) {
        ended.remove(firstOffset);
        open.add(firstOffset);
    }

    /** Call after a truncation that removed no marker. */
    void cutTo(long logEndOffset) {
        open.tailSet(logEndOffset).clear();
    }

    /** @param highWatermark everything below it is on every in-sync replica, also each marker */
    long lastStableOffset(long highWatermark) {
        if (open.isEmpty() && ended.isEmpty()) return highWatermark;
        Map.Entry<Long, Long> first = ended.firstEntry();
        while (first != null && first.getValue() < highWatermark) {
            ended.pollFirstEntry();
            first = ended.firstEntry();
        }
        long stable = first == null ? highWatermark : Math.min(highWatermark, first.getKey());
        return open.isEmpty() ? stable : Math.min(stable, open.first());
    }

    /**
     * The first offset of the earliest open transaction other than the one at {@code except}; {@code none} if there is
     * none.
     */
    long openFrom(long except, long none) {
        for (long firstOffset : open) if (firstOffset != except) return firstOffset;
        return none;
    }

    List<EndedTransaction> ended() {
        return ended.entrySet().stream()
                .map(one -> new EndedTransaction(one.getKey(), one.getValue()))
                .toList();
    }
}
