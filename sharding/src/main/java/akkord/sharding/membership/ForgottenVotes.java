package akkord.sharding.membership;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Voters that want to rejoin but have lost their journal. The {@link Doorkeeper} records them, and the journal's leader
 * removes them from the voters.
 */
public final class ForgottenVotes {

    private final Set<Integer> nodes = ConcurrentHashMap.newKeySet();

    void add(int nodeId) {
        nodes.add(nodeId);
    }

    void remove(int nodeId) {
        nodes.remove(nodeId);
    }

    /** Called while this node does not lead the journal, so that it does not act on stale entries later. */
    void clear() {
        nodes.clear();
    }

    Set<Integer> nodes() {
        return Set.copyOf(nodes);
    }
}
