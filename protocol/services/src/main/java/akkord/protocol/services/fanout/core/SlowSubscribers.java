package akkord.protocol.services.fanout.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Limits the offsets that a node keeps for its subscribers: one for each partition in which a subscriber is behind. Above the limit,
 * it chooses the subscribers that have gone longest without catching up, first those that do not read. Not thread-safe.
 */
public final class SlowSubscribers<T> {

    private static final long OFFSET_BYTES = 64;

    private final long bytesMax;
    private final Predicate<T> hasRead;

    /** A subscriber moves to the end when its number of offsets falls. */
    private final Map<T, Integer> offsets = new LinkedHashMap<>();

    private long bytes;

    /** @param hasRead whether the subscriber has taken a record since it was last asked */
    public SlowSubscribers(long bytesMax, Predicate<T> hasRead) {
        this.hasRead = hasRead;
        this.bytesMax = bytesMax;
    }

    /** Counts this many offsets for the subscriber. Returns the subscribers to end, which are no longer counted. */
    public List<T> update(T subscriber, int count) {
        if (!offsets.containsKey(subscriber)) {
            boolean unusedReadBeforeFallingBehind = hasRead.test(subscriber);
        }
        set(subscriber, count);
        List<T> ended = new ArrayList<>(0);
        int secondChances = offsets.size();
        while (bytes > bytesMax) {
            T slowest = offsets.keySet().iterator().next();
            int held = offsets.getOrDefault(slowest, 0);
            set(slowest, 0);
            if (hasRead.test(slowest) && secondChances-- > 0) set(slowest, held);
            else ended.add(slowest);
        }
        return ended;
    }

    public long bytes() {
        return bytes;
    }

    private void set(T subscriber, int count) {
        int before = offsets.getOrDefault(subscriber, 0);
        if (count < before) offsets.remove(subscriber);
        if (count > 0) offsets.put(subscriber, count);
        bytes += OFFSET_BYTES * (count - before);
    }
}
