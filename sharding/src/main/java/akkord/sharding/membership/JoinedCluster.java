package akkord.sharding.membership;

import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks whether the cluster that this node joined or formed still exists, and whether there is another one. After a
 * join request the actor system cannot join a different cluster, because the members may already count it. So if the
 * cluster has ended, the node must restart. No clock and no I/O.
 */
final class JoinedCluster {

    private final Duration patience;

    /** The {@link Answer#system} of each other member, by address. */
    private final Map<String, Long> members = new HashMap<>();

    /** The addresses of the members that report that they are no longer in the cluster. */
    private final Set<String> left = new HashSet<>();

    /** Members of another cluster, by address. */
    private final Map<String, Long> elsewhere = new HashMap<>();

    private long heardMillis;
    private long elsewhereSinceMillis;

    /** @param patience how long the cluster must be silent, or another cluster visible, before that counts */
    JoinedCluster(Duration patience, long nowMillis) {
        this.patience = patience;
        this.heardMillis = nowMillis;
    }

    /** @param system 0 when that is not known */
    void hasMember(String address, long system) {
        members.put(address, system);
        elsewhere.remove(address, system);
    }

    void answered(Answer answer, long nowMillis) {
        String address = answer.address();
        boolean isIn = !answer.bound()
                && answer.kind() != Kind.NOT_IN_A_CLUSTER
                && answer.kind() != Kind.NOT_IN_A_CLUSTER_AND_NEW
                && answer.kind() != Kind.FORM_IT;
        Long known = members.get(address);
        boolean isMember = known != null && (known == answer.system() || known == 0 || answer.system() == 0);
        if (isMember && isIn) {
            heardMillis = Math.max(heardMillis, nowMillis);
            left.remove(address);
        }
        if (known != null && !(isMember && isIn)) left.add(address);
        if (isMember || answer.kind() != Kind.COME_IN) elsewhere.remove(address);
        else {
            if (elsewhere.isEmpty()) elsewhereSinceMillis = nowMillis;
            elsewhere.put(address, answer.system());
        }
    }

    /** Whether no member is left that could admit this node. */
    boolean hasEnded(long nowMillis) {
        if (members.isEmpty()) return false;
        return left.containsAll(members.keySet()) || nowMillis - heardMillis > patience.toMillis();
    }

    /**
     * Whether another cluster has been visible for a while. The delay allows for the membership event of a new member
     * to arrive.
     */
    boolean seesAnotherCluster(long nowMillis) {
        return !elsewhere.isEmpty() && nowMillis - elsewhereSinceMillis > patience.toMillis();
    }
}
