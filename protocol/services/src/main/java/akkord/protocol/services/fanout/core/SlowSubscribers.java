package akkord.protocol.services.fanout.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the offsets that a node keeps for its subscribers: one for each partition in which a subscriber is behind. Above the limit,
 * it chooses the subscribers that have gone longest without catching up. Not thread-safe.
 */
public final class SlowSubscribers<T> {

    private static final long OFFSET_BYTES = 64;

    private final long bytesMax;

    /** A subscriber moves to the end when its number of offsets falls. */
    private final Map<T, Integer> offsets = new LinkedHashMap<>();

    private long bytes;

    public SlowSubscribers(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts this many offsets for the subscriber. Returns the subscribers to end, which are no longer counted. */
    public List<T> update(T subscriber, int count) {
        set(subscriber, count);
        List<T> ended = new ArrayList<>(0);
        while (bytes > bytesMax) {
            T slowest = offsets.keySet().iterator().next();
            set(slowest, 0);
            ended.add(slowest);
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
