package akkord.actors.group;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the recent activations of each group on this node, in a fixed-size table indexed by the hash of the name. A
 * collision at worst keeps a group active for longer. An update lost between threads is as harmless.
 */
public final class WakeCounts {

    private static final int PLACES = 1 << 14;
    private static final int COUNT_BITS = 8;
    private static final int MOST = (1 << COUNT_BITS) - 1;

    /** Each entry packs the time of the first activation, in milliseconds, and the count since. */
    private final AtomicLongArray places = new AtomicLongArray(PLACES);

    /**
     * Counts an activation.
     *
     * @param since the count restarts if its first activation was before this time
     * @return the count including this activation, at most 255
     */
    int woken(String group, long nowMillis, long since) {
        int hash = group.hashCode();
        int place = (hash ^ hash >>> 16) & PLACES - 1;
        long known = places.get(place);
        boolean late = known >>> COUNT_BITS >= since;
        long first = late ? known >>> COUNT_BITS : nowMillis;
        int count = late ? Math.min(MOST, (int) (known & MOST) + 1) : 1;
        places.set(place, first << COUNT_BITS | count);
        return count;
    }
}
