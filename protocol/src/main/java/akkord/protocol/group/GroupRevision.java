package akkord.protocol.group;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;

/**
 * A hash of a group's persisted state, the same on every node. A deletion that names it is refused once the group has changed or
 * was created again, so a late copy of the request deletes nothing (decision 10).
 */
public final class GroupRevision {

    /** No revision: a deletion without a condition, or a description by an older coordinator. */
    public static final long NONE = 0;

    public static final Refusal CHANGED = new Refusal(
            ErrorCode.FENCED_STATE_EPOCH,
            "the group has changed since the description whose revision the request names: describe it again");

    private static final long EXACT_IN_JAVASCRIPT = (1L << 53) - 1;

    private GroupRevision() {}

    /** Never {@link #NONE}. The sum of several results does not depend on their order. */
    public static long of(long... parts) {
        long hash = 0;
        for (long part : parts) {
            hash = (hash ^ part) * 0x9E3779B97F4A7C15L + 1;
            hash ^= hash >>> 29;
        }
        return (hash & EXACT_IN_JAVASCRIPT) | 1;
    }
}
