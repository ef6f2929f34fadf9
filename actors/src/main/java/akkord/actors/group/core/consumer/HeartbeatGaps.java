package akkord.actors.group.core.consumer;

import java.util.OptionalLong;

/**
 * Measures a member's heartbeat interval, which the classic protocol does not report. Only gaps within one generation
 * count, because heartbeats are irregular during a rebalance.
 */
public final class HeartbeatGaps {

    private static final int RECENT_MAX = 10;
    private static final int ENOUGH = 2;
    private static final int NONE = -1;

    private final long[] recent = new long[RECENT_MAX];
    private int observed;
    private int next;
    private int lastGeneration = NONE;
    private long lastMillis;

    /** Records a heartbeat in a stable generation. */
    public void beat(int generation, long nowMillis) {
        if (generation == lastGeneration) {
            recent[next] = nowMillis - lastMillis;
            next = (next + 1) % RECENT_MAX;
            observed = Math.min(observed + 1, RECENT_MAX);
        }
        lastGeneration = generation;
        lastMillis = nowMillis;
    }

    /** The longest of the last ten gaps, in milliseconds; empty until there are enough samples. */
    public OptionalLong longestMillis() {
        if (observed < ENOUGH) return OptionalLong.empty();
        long longest = 0;
        for (int i = 0; i < observed; i++) longest = Math.max(longest, recent[i]);
        return OptionalLong.of(longest);
    }
}
