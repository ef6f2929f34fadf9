package akkord.sharding.event;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akkord.protocol.event.ClusterEvent;
import akkord.sharding.ask.WellKnown;

/**
 * Sends this node's events to the cluster log of every other node, so that a watcher on any node sees all events. Lost
 * messages are not resent; the event remains in the log of its own node.
 */
public final class EventExchange {

    private static final String NAME = "cluster-log";

    /** Serialized between nodes. */
    public sealed interface Message {}

    /** An event of this node, to be sent to the others. */
    record Own(ClusterEvent event) implements Message {}

    /** An event received from another node. */
    record Theirs(ClusterEvent event) implements Message {}

    private EventExchange() {}

    public static void start(ActorSystem<?> system, ClusterLog log) {
        ActorRef<Message> exchange = system.systemActorOf(create(log), NAME, Props.empty());
        log.shareWith(event -> exchange.tell(new Own(event)));
    }

    private static Behavior<Message> create(ClusterLog log) {
        return Behaviors.setup(context -> {
            Cluster cluster = Cluster.get(context.getSystem());
            return Behaviors.receive(Message.class)
                    .onMessage(Own.class, own -> {
                        send(context.getSystem(), cluster, own.event());
                        return Behaviors.same();
                    })
                    .onMessage(Theirs.class, theirs -> {
                        log.remember(theirs.event());
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private static void send(ActorSystem<?> system, Cluster cluster, ClusterEvent event) {
        Theirs message = new Theirs(event);
        for (Member member : cluster.state().getMembers()) {
            if (member.address().equals(cluster.selfMember().address())) continue;
            WellKnown.tell(system, member.address(), NAME, message);
        }
    }
}
