package akkord.sharding.membership;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import akkord.protocol.address.HostLookup;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.sharding.settings.HostPort;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resets the connections to an IP address that a node has left. A pod can vanish without closing its connections and return at once
 * under the same name. Akka's remoting would keep sending to the old address until TCP gives up, some 15 minutes later, and the new
 * process could not join meanwhile.
 *
 * <p>A host is resolved once when it becomes known, and then only while it has a node that is missing or has just returned.
 */
public final class AddressWatch {

    /** The actor's messages. */
    public sealed interface Command {}

    /**
     * Registers an owner of connections outside Akka. It is called with each address that a node has left, and must not
     * block.
     */
    public record Subscribe(Consumer<InetAddress> disconnect) implements Command {}

    /** @param addresses null if the host could not be resolved, as between two pods */
    private record Resolved(String host, @Nullable List<InetAddress> addresses) implements Command {}

    private enum Tick implements Command {
        LOOK_UP
    }

    private final ActorContext<Command> context;
    private final Collection<HostPort> seeds;
    private final MetadataCache metadata;
    private final Cluster cluster;
    private final KnownAddresses known = new KnownAddresses();
    private final Set<String> resolving = new HashSet<>();
    private final List<Consumer<InetAddress>> owners = new ArrayList<>();
    private Set<UniqueAddress> reachableBefore = Set.of();

    private AddressWatch(ActorContext<Command> context, Collection<HostPort> seeds, MetadataCache metadata) {
        this.context = context;
        this.seeds = seeds;
        this.metadata = metadata;
        this.cluster = Cluster.get(context.getSystem());
        owners.add(address -> AkkaConnections.abort(context.getSystem(), address));
    }

    /** @param seeds the nodes that this one contacts until it has joined */
    public static Behavior<Command> create(Collection<HostPort> seeds, MetadataCache metadata, Duration interval) {
        return Behaviors.supervise(Behaviors.<Command>setup(context -> Behaviors.withTimers(timers -> {
                    AddressWatch watch = new AddressWatch(context, seeds, metadata);
                    timers.startTimerWithFixedDelay(Tick.LOOK_UP, Tick.LOOK_UP, Duration.ZERO, interval);
                    return Behaviors.receive(Command.class)
                            .onMessageEquals(Tick.LOOK_UP, watch::onLookUp)
                            .onMessage(Resolved.class, watch::onResolved)
                            .onMessage(Subscribe.class, watch::onSubscribe)
                            .build();
                })))
                .onFailure(SupervisorStrategy.resume());
    }

    private Behavior<Command> onSubscribe(Subscribe subscribe) {
        owners.add(subscribe.disconnect());
        return Behaviors.same();
    }

    private Behavior<Command> onLookUp() {
        Collection<NodeImage> nodes = metadata.image().nodes().values();
        if (nodes.isEmpty()) seeds.forEach(seed -> lookUp(seed.host()));
        CurrentClusterState state = cluster.state();
        Set<UniqueAddress> reachable = new HashSet<>();
        for (Member member : state.getMembers()) {
            if (!state.getUnreachable().contains(member)) reachable.add(member.uniqueAddress());
            boolean isSteady =
                    reachable.contains(member.uniqueAddress()) && reachableBefore.contains(member.uniqueAddress());
            String host = HostPort.parse(Doorkeeper.hostPort(member.address())).host();
            if (!isSteady || !known.knows(host)) lookUp(host);
        }
        reachableBefore = reachable;
        for (NodeImage node : nodes) {
            if (node.status() != NodeStatus.UP || !known.knows(node.host())) lookUp(node.host());
            disconnect(known.registered(node.id(), node.host()), "node " + node.id());
        }
        return Behaviors.same();
    }

    private void lookUp(String host) {
        if (resolving.add(host))
            context.pipeToSelf(HostLookup.SYSTEM.all(host), (addresses, unknown) -> new Resolved(host, addresses));
    }

    private Behavior<Command> onResolved(Resolved resolved) {
        resolving.remove(resolved.host());
        List<InetAddress> addresses = resolved.addresses();
        if (addresses != null) disconnect(known.resolved(resolved.host(), addresses), resolved.host());
        return Behaviors.same();
    }

    private void disconnect(List<InetAddress> abandoned, String leftBy) {
        for (InetAddress address : abandoned) {
            context.getLog()
                    .info(
                            "{} has left the address {}: closing all connections to it",
                            leftBy,
                            address.getHostAddress());
            owners.forEach(owner -> owner.accept(address));
        }
    }
}
