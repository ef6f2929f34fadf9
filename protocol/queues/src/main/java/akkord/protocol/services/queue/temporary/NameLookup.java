package akkord.protocol.services.queue.temporary;

import akkord.protocol.grpc.v1.QueueFrame;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of asking all other nodes whether they have the queue of some name. A lookup that is a claim also makes sure that no
 * other node creates the queue meanwhile: of two concurrent claims, the one of the higher node id is lost.
 */
final class NameLookup {

    /** A queue and the node that holds it. */
    record Location(int node, long queueId) {}

    private final boolean isClaim;
    /** The nodes without a response. */
    private final Set<Integer> awaited = new HashSet<>();
    /** The awaited nodes to which no request is under way. */
    private final Set<Integer> unsent = new HashSet<>();

    private final Set<Integer> skipped = new HashSet<>();
    private @Nullable Location found;
    private boolean isLost;

    NameLookup(boolean isClaim, Set<Integer> otherNodes) {
        this.isClaim = isClaim;
        awaited.addAll(otherNodes);
        unsent.addAll(otherNodes);
    }

    /** Stops waiting for the nodes that no longer serve. */
    void skipUnless(IntPredicate serves) {
        for (int node : List.copyOf(awaited)) {
            if (serves.test(node)) continue;
            awaited.remove(node);
            unsent.remove(node);
            skipped.add(node);
        }
    }

    /** The nodes to send the request to now. */
    List<Integer> takeUnsent() {
        List<Integer> nodes = List.copyOf(unsent);
        unsent.clear();
        return nodes;
    }

    void answered(int node, QueueFrame response) {
        if (!awaited.remove(node)) return;
        if (response.getQueueId() != 0) found = new Location(node, response.getQueueId());
        isLost |= response.getContended();
    }

    void failed(int node) {
        if (awaited.contains(node)) unsent.add(node);
    }

    /** Decides another node's claim of the same name. Returns whether this lookup is a claim that beats it. */
    boolean beats(int ownNode, int claimingNode) {
        if (!isClaim || isLost) return false;
        isLost = claimingNode < ownNode;
        return !isLost;
    }

    boolean isClaim() {
        return isClaim;
    }

    /** A lost claim is repeated, and then finds the winner's queue. */
    boolean isLost() {
        return isLost;
    }

    @Nullable
    Location found() {
        return found;
    }

    boolean isAbsent() {
        return found == null && !isLost && awaited.isEmpty();
    }

    Set<Integer> awaited() {
        return awaited;
    }

    /** The nodes that were not asked because they do not serve. They may have an older queue of the name. */
    Set<Integer> skipped() {
        return skipped;
    }
}
