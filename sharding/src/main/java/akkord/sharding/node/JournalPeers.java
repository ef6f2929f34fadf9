package akkord.sharding.node;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akkord.persistence.journal.peer.PeerAddresses;
import akkord.sharding.allocation.NodeRole;
import java.util.Optional;

/** Resolves the journal's peers to the addresses of the cluster's members, including unreachable ones. */
final class JournalPeers implements PeerAddresses {

    private final Cluster cluster;

    JournalPeers(ActorSystem<?> system) {
        this.cluster = Cluster.get(system);
    }

    @Override
    public Optional<Address> addressOf(int nodeId) {
        Address found = null;
        for (Member member : cluster.state().getMembers()) {
            if (NodeRole.nodeId(member).orElse(-1) != nodeId) continue;
            // prefer a member that is not down: the node may have restarted at another address
            if (found == null || !member.status().equals(MemberStatus.down())) found = member.address();
        }
        return Optional.ofNullable(found);
    }
}
