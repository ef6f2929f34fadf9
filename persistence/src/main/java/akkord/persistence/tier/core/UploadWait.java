package akkord.persistence.tier.core;

import java.util.NavigableMap;
import java.util.TreeMap;

/** Tracks since when a leader's records have waited for their upload. Those that it found at its election count from then. Not thread-safe. */
public final class UploadWait {

    /** By a segment's base offset, when a waiting record of it was first seen. */
    private final NavigableMap<Long, Long> seenMillis = new TreeMap<>();

    /** Call it periodically. */
    public void observe(long uploadedBelow, long activeBaseOffset, long logEndOffset, long nowMillis) {
        if (uploadedBelow >= logEndOffset) {
            seenMillis.clear();
            return;
        }
        if (logEndOffset > activeBaseOffset) seenMillis.putIfAbsent(activeBaseOffset, nowMillis);
        Long oldest = seenMillis.floorKey(uploadedBelow);
        if (oldest == null) seenMillis.put(uploadedBelow, nowMillis);
        else seenMillis.headMap(oldest).clear();
    }

    /** How long the oldest record that is not in the store has waited; 0 if there is none. */
    public long oldestMillis(long nowMillis) {
        return seenMillis.isEmpty() ? 0 : ofSegmentMillis(seenMillis.firstKey(), nowMillis);
    }

    /** How long the oldest record of a segment has waited; 0 if it has none. */
    public long ofSegmentMillis(long baseOffset, long nowMillis) {
        return Math.max(0, nowMillis - seenMillis.getOrDefault(baseOffset, nowMillis));
    }
}
