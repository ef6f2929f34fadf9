package akkord.sharding.membership;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.sharding.allocation.NodeRole;
import akkord.sharding.ask.WellKnown;
import akkord.sharding.membership.Admission.View;
import akkord.sharding.membership.ClusterJoin.LocalState;
import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Hello;
import akkord.sharding.membership.Handshake.Kind;
import akkord.sharding.settings.HostPort;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Answers join requests by the rules of {@link Admission}. Runs on every node under a fixed name. */
final class Doorkeeper {

    static final String NAME = "doorkeeper";

    private Doorkeeper() {}

    /**
     * @param joins whether this node has started to join or form a cluster
     * @param callers until then, receives the address of each requesting node that is not refused (a refused one would
     *     refuse this node too)
     */
    static Behavior<Hello> create(
            Admission admission, LocalState local, BooleanSupplier joins, Consumer<String> callers, Clock clock) {
        return Behaviors.setup(context -> {
            Cluster cluster = Cluster.get(context.getSystem());
            return Behaviors.receiveMessage(hello -> {
                long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
                Answer answer = admission.answer(hello, view(hello, cluster, local, joins), clock.millis(), nowMillis);
                if (answer.kind() != Kind.VOTE_STANDS) local.forgotten().remove(hello.nodeId());
                else if (!local.voters().get().isEmpty()) local.forgotten().add(hello.nodeId());
                hello.replyTo().tell(answer);
                if (!joins.getAsBoolean() && answer.kind() != Kind.REFUSED) callers.accept(hello.address());
                return Behaviors.same();
            });
        });
    }

    private static View view(Hello hello, Cluster cluster, LocalState local, BooleanSupplier joins) {
        MetadataImage image = local.image().get();
        Map<Integer, String> members = local.takesIn().getAsBoolean() ? members(cluster) : Map.of();
        return new View(
                local.clusterId().get(),
                members,
                members.isEmpty() && joins.getAsBoolean(),
                image.nodes().keySet(),
                image.onlyOn(hello.nodeId()),
                local.voters().get(),
                journalLeader(image, cluster),
                Math.max(image.featureLevel(), local.folderLevel().getAsInt()));
    }

    /** The address of the controller's node, which leads the journal; empty if that is this node or unknown. */
    private static String journalLeader(MetadataImage image, Cluster cluster) {
        NodeImage leader = image.nodes().get(image.controllerNode());
        String address = leader == null ? "" : new HostPort(leader.host(), leader.clusterPort()).toString();
        return address.equals(hostPort(cluster.selfMember().address())) ? "" : address;
    }

    /** Sends a join request to another node, which may not be running. */
    static void ask(ActorSystem<?> system, HostPort address, Hello hello) {
        Address self = Cluster.get(system).selfMember().address();
        WellKnown.tell(system, self.protocol() + "://" + self.system() + "@" + address, NAME, hello);
    }

    private static Map<Integer, String> members(Cluster cluster) {
        MemberStatus self = cluster.selfMember().status();
        boolean isIn = self.equals(MemberStatus.up()) || self.equals(MemberStatus.weaklyUp());
        if (!isIn) return Map.of();
        CurrentClusterState state = cluster.state();
        Map<Integer, String> members = new HashMap<>();
        for (Member member : state.getMembers())
            if (!state.getUnreachable().contains(member) && !member.status().equals(MemberStatus.down()))
                NodeRole.nodeId(member).ifPresent(id -> members.put(id, hostPort(member.address())));
        return members;
    }

    static String hostPort(Address address) {
        return address.getHost().orElse("?") + ":" + address.getPort().orElse(0);
    }
}
