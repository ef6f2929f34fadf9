package akkord.sharding.failover;

import akkord.sharding.failover.PeerEvidence.Verdict;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks whether this node is cut off from the majority of the voters. A node whose process has certainly ended does
 * not count as silent, because it cannot lead anything.
 */
final class MajorityContact {

    private final int own;
    private final Map<Integer, Verdict> others = new TreeMap<>();
    private boolean cutOff;

    /** @param votes whether this node may run the controller itself */
    MajorityContact(boolean votes) {
        this.own = votes ? 1 : 0;
    }

    /** Adds another voter. Like the other methods, returns whether this node is cut off, if that has changed. */
    Optional<Boolean> added(int nodeId) {
        others.put(nodeId, Verdict.FINE);
        return changed();
    }

    Optional<Boolean> removed(int nodeId) {
        others.remove(nodeId);
        return changed();
    }

    Optional<Boolean> heard(int nodeId, Verdict verdict) {
        others.replace(nodeId, verdict);
        return changed();
    }

    private Optional<Boolean> changed() {
        long silent = others.values().stream().filter(Verdict.SILENT::equals).count();
        boolean now = silent * 2 > others.size() + own;
        if (now == cutOff) return Optional.empty();
        cutOff = now;
        return Optional.of(now);
    }
}
