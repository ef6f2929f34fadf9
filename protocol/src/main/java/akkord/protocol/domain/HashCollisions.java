package akkord.protocol.domain;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Refuses a request with thousands of different names of one hash code. Many tables compare such names one by one, which takes time in the
 * square of their number. Names that merely repeat cost nothing, and are allowed. One instance for each request.
 */
public final class HashCollisions {

    /** A request with at most so many elements cannot reach the limit, and needs no check. */
    public static final int UNCHECKED_ELEMENTS_MAX = 1000;

    /** About 2,800 names of one hash code take so many, in some tens of milliseconds. */
    private static final long COMPARISONS_MAX = 4_000_000;

    private final Map<Integer, Object> firstByHash = new HashMap<>();
    private final Map<Integer, Set<Object>> othersByHash = new HashMap<>();
    private long comparisons;

    /** Counts the comparisons that one lookup of this name may take. @throws RefusedException if the request has caused too many */
    public void count(Object name) {
        Integer hash = name.hashCode();
        Object first = firstByHash.putIfAbsent(hash, name);
        if (first == null) return;
        if (!first.equals(name))
            othersByHash.computeIfAbsent(hash, same -> new HashSet<>()).add(name);
        comparisons += othersByHash.getOrDefault(hash, Set.of()).size();
        if (comparisons > COMPARISONS_MAX)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "the request has too many different names with equal hash codes; send it in parts");
    }
}
