package akkord.protocol.security;

import java.util.HashMap;
import java.util.Map;

/**
 * A node's limit on how many of something are open, such as queries. When it is full, callers that have few still get more, up to a
 * quarter above the limit, so the caller that has filled it shuts out nobody else. Any thread.
 */
public final class CallerLimit {

    private final int max;
    private final Map<Caller, Integer> byCaller = new HashMap<>();
    private int total;

    public CallerLimit(int max) {
        this.max = max;
    }

    public synchronized boolean hasRoomFor(Caller caller) {
        return total < max || (total - max < max / 4 && byCaller.getOrDefault(caller, 0) <= max / 64);
    }

    /** Call {@link #release} once if this returns true. */
    public synchronized boolean tryAcquire(Caller caller) {
        if (!hasRoomFor(caller)) return false;
        total++;
        byCaller.merge(caller, 1, Integer::sum);
        return true;
    }

    public synchronized void release(Caller caller) {
        total--;
        byCaller.computeIfPresent(caller, (same, count) -> count == 1 ? null : count - 1);
    }
}
