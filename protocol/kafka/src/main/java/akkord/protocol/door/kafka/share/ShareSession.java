package akkord.protocol.door.kafka.share;

import akkord.protocol.door.kafka.handler.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A share session (KIP-932): the partitions that a member fetches from this node, so that its requests list only
 * changes. A partition that returned records moves to the end, for fairness. Synchronized, because a member may use its
 * session on two connections.
 */
final class ShareSession {

    private final ShareMember member;
    private final Object connection;
    private final Set<PartitionKey> partitions = new LinkedHashSet<>();
    private final Set<PartitionKey> gave = new HashSet<>();
    private int nextEpoch = 1;
    private boolean closed;

    /** @param connection ends the session when it closes */
    ShareSession(ShareMember member, Object connection, Collection<PartitionKey> first) {
        this.member = member;
        this.connection = connection;
        partitions.addAll(first);
    }

    ShareMember member() {
        return member;
    }

    boolean isOf(Object some) {
        return connection.equals(some);
    }

    /** Applies the request with {@code epoch}. Returns false and changes nothing if that is not the next epoch. */
    synchronized boolean advance(int epoch, Collection<PartitionKey> wanted, Collection<PartitionKey> forgotten) {
        if (epoch != nextEpoch) return false;
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        partitions.addAll(wanted);
        forgotten.forEach(partitions::remove);
        return true;
    }

    synchronized List<PartitionKey> partitions() {
        return new ArrayList<>(partitions);
    }

    /**
     * Notes that {@code key} returned records: it moves to the end, and its unacknowledged records are released when
     * the session ends.
     */
    synchronized void gave(PartitionKey key) {
        gave.add(key);
        if (partitions.remove(key)) partitions.add(key);
    }

    /** The partitions in which the member may hold records, including those it no longer fetches. */
    synchronized List<PartitionKey> held() {
        return List.copyOf(gave);
    }

    /** Closes and replaces the member's {@code former} session. The member keeps its acquired records. */
    void follow(ShareSession former) {
        former.close();
        List<PartitionKey> held = former.held();
        synchronized (this) {
            gave.addAll(held);
        }
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Stops further acquisitions for this session. */
    synchronized void close() {
        closed = true;
    }
}
