package akkord.sharding.membership;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.Reachability;
import akka.cluster.UniqueAddress;
import akka.cluster.sbr.DowningStrategy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import scala.Option;
import scala.Some;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The downing strategy for Akka's split-brain resolver. In a clean network partition it keeps the side with the
 * majority of the nodes that have the role, like Akka's keep-majority. If only single links are cut, keep-majority
 * would down both ends of each, which leaves three nodes without a majority. Here {@link Links} chooses the nodes to
 * down, after a delay in which the link may heal.
 *
 * <p>It uses Akka's internal classes; see decision 9.
 */
final class ConnectedMajority extends DowningStrategy {

    private final String role;
    private final UniqueAddress self;
    private final Duration patience;
    private final Duration stableAfter;
    private final LongSupplier nanoTime;

    /**
     * The nodes reachable directly or indirectly at the last check, and since when; empty while no single link is cut.
     */
    private Set<UniqueAddress> side = Set.of();

    private long sideSinceNanos;

    /**
     * @param patience the delay if links are cut but all nodes are still indirectly reachable
     * @param stableAfter the delay in all other cases
     */
    ConnectedMajority(
            String selfDataCenter,
            String role,
            UniqueAddress self,
            Duration patience,
            Duration stableAfter,
            LongSupplier nanoTime) {
        super(selfDataCenter, self);
        this.role = role;
        this.self = self;
        this.patience = patience;
        this.stableAfter = stableAfter;
        this.nanoTime = nanoTime;
    }

    @Override
    public Option<String> role() {
        return Some.apply(role);
    }

    /** The resolver decides nothing while this is empty. */
    @Override
    public scala.collection.immutable.Set<UniqueAddress> unreachable() {
        return mayHeal(nanoTime.getAsLong()) ? none() : super.unreachable();
    }

    /**
     * Restarts the delay whenever the set of indirectly reachable nodes changes, which Akka's own timer does not
     * notice. A node that was unreachable for one node and now is for all has just failed, or has not yet been heard
     * after a fault.
     */
    private boolean mayHeal(long nowNanos) {
        Links<UniqueAddress> links = links();
        Set<UniqueAddress> now = hasIndirectlyConnected() ? links.side(self) : Set.of();
        if (!now.equals(side)) sideSinceNanos = nowNanos;
        side = now;
        if (now.isEmpty()) return false;
        Duration wait = now.size() == links.nodes().size() ? patience : stableAfter;
        return nowNanos - sideSinceNanos < wait.toNanos();
    }

    @Override
    public Decision decide() {
        if (hasIndirectlyConnected()) return DownIndirectlyConnected$.MODULE$;
        Decision decision = byMajority(false, false);
        if (decision != DownUnreachable$.MODULE$) return decision;
        // joining and leaving members may be counted on the other side
        return byMajority(true, true) == decision ? decision : DownAll$.MODULE$;
    }

    private Decision byMajority(boolean withJoining, boolean withoutLeaving) {
        int here = reachableMembersWithRole(withJoining, withoutLeaving).size();
        int there = unreachableMembersWithRole(withJoining, withoutLeaving).size() + downed();
        if (here + there == 0) return DownAll$.MODULE$;
        boolean stays = here == there
                ? !unreachable(membersWithRole(withJoining, withoutLeaving).head())
                : here > there;
        return stays ? DownUnreachable$.MODULE$ : DownReachable$.MODULE$;
    }

    /**
     * The members with the role that are down but not removed yet. The others may not know of that decision, so they still count.
     * Otherwise a node that loses the other two in turn would down both, and stay a cluster of its own.
     */
    private int downed() {
        return (int) CollectionConverters.asJava(allMembersInDC()).stream()
                .filter(member -> member.hasRole(role) && member.status() == MemberStatus.down())
                .count();
    }

    @Override
    public scala.collection.immutable.Set<UniqueAddress> nodesToDown(Decision decision) {
        return decision == DownIndirectlyConnected$.MODULE$
                ? asScala(links().removedBy(self))
                : super.nodesToDown(decision);
    }

    /** The links among current and joining members, in address order, which is the same on all nodes. */
    private Links<UniqueAddress> links() {
        List<UniqueAddress> nodes = addresses(CollectionConverters.asJava(members(true, false)));
        List<UniqueAddress> voters = addresses(CollectionConverters.asJava(membersWithRole()));
        Map<UniqueAddress, Set<UniqueAddress>> unseen = new HashMap<>();
        for (Reachability.Record record :
                CollectionConverters.asJava(reachability().records()))
            unseen.computeIfAbsent(record.observer(), none -> new HashSet<>()).add(record.subject());
        return new Links<>(nodes, voters, unseen);
    }

    private static List<UniqueAddress> addresses(Iterable<Member> members) {
        List<UniqueAddress> addresses = new ArrayList<>();
        members.forEach(member -> addresses.add(member.uniqueAddress()));
        return addresses;
    }

    private static scala.collection.immutable.Set<UniqueAddress> asScala(Set<UniqueAddress> nodes) {
        return CollectionConverters.asScala(nodes).toSet();
    }

    private static scala.collection.immutable.Set<UniqueAddress> none() {
        return asScala(Set.of());
    }
}
