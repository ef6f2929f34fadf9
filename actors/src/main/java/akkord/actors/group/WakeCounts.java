package akkord.actors.group;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * How often each group of this node was woken of late. A table of fixed size, by the hashes of names: of two groups that
 * share a place, each may stay awake because of the other, and nothing worse comes of it. The same goes for a count that
 * gets lost between threads.
 */
public final class WakeCounts {

    private static final int PLACES = 1 << 14;
    private static final int COUNT_BITS = 8;
    private static final int MOST = (1 << COUNT_BITS) - 1;

    /** The time of the first waking, in milliseconds, and how many there were since. */
    private final AtomicLongArray places = new AtomicLongArray(PLACES);

    /**
     * Counts one more.
     *
     * @param since wakings before this time do not count any more
     * @return how many there were, with this one; 255 at most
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
