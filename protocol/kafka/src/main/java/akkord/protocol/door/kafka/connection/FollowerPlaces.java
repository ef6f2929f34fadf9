package akkord.protocol.door.kafka.connection;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Counts the connections that are exempt from the limits because they claim to be another node's. Without a cluster secret the claim
 * cannot be checked, so each node of the cluster has only a few places. Any thread.
 */
final class FollowerPlaces {

    /** A node needs one to follow and one for short calls. The others are for its connections that broke without this node noticing. */
    static final int PER_NODE = 8;

    private final IntPredicate isOtherNode;
    private final Map<Integer, Integer> taken = new HashMap<>();

    FollowerPlaces(IntPredicate isOtherNode) {
        this.isOtherNode = isOtherNode;
    }

    /** Whether the node has a free place; if so, {@link #release} must follow. */
    synchronized boolean take(int node) {
        if (!isOtherNode.test(node) || taken.getOrDefault(node, 0) >= PER_NODE) return false;
        taken.merge(node, 1, Integer::sum);
        return true;
    }

    synchronized void release(int node) {
        taken.computeIfPresent(node, (same, count) -> count == 1 ? null : count - 1);
    }
}
