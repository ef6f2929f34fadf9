package akkord.actors.exchange.core;

import akkord.protocol.exchange.Topology;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import java.util.List;

/** The changes that the nodes copy: the topology as it was when the log began, and every change since. Not persisted. */
final class ChangeLog {

    /** Keeps a reply well below the size of a message between nodes. */
    private static final long PAGE_BYTES_MAX = 128 << 10;

    /** The sequence of a node that does not have the log's beginning yet. */
    static final long BEHIND = -1;

    private final long id;
    private final List<TopologyChange> changes;
    private final int baseSize;
    private final long baseSequence;

    /** @param baseSequence how many changes this actor made before the log began */
    ChangeLog(long id, Topology topology, long baseSequence) {
        this.id = id;
        this.changes = topology.asChanges();
        this.baseSize = changes.size();
        this.baseSequence = baseSequence;
    }

    void add(TopologyChange change) {
        changes.add(change);
    }

    /** How many changes this actor has made. */
    long sequence() {
        return baseSequence + changes.size() - baseSize;
    }

    /** How many of this actor's changes the node has. */
    long sequenceOf(TopologyRequest.Follow node) {
        return node.log() == id && !node.loading() && node.position() >= baseSize
                ? baseSequence + node.position() - baseSize
                : BEHIND;
    }

    /** Whether a new log is worth the copy that every node then makes. */
    boolean isLongerThan(int laterChangesMax) {
        return changes.size() - baseSize > Math.max(laterChangesMax, baseSize);
    }

    TopologyReply.Changes next(TopologyRequest.Follow node, long leaseMillis, boolean forwards) {
        int from = node.log() == id ? node.position() : 0;
        int to = from;
        for (long bytes = 0; to < changes.size() && bytes < PAGE_BYTES_MAX; to++)
            bytes += Topology.heapBytes(changes.get(to));
        return new TopologyReply.Changes(
                id, to, List.copyOf(changes.subList(from, to)), to == changes.size() ? leaseMillis : 0, forwards);
    }
}
