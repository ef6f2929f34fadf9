package akkord.sharding.exchange;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akkord.actors.exchange.PersistentTopology;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.exchange.TopologyMessage;
import akkord.protocol.exchange.TopologyMessage.Command;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.metadata.MetadataCache;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs on each node under the same name, and on the controller's node starts the topology's actor at the first request. If two nodes
 * take themselves for the controller's, the journal fences the stale actor.
 */
final class TopologyHost {

    /** Under {@code /system}. */
    static final String NAME = "exchanges";

    /** How soon a node that has lost the controller frees the actor's memory. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private record Check() implements TopologyMessage {}

    private final ActorContext<TopologyMessage> actor;
    private final int node;
    private final MetadataCache metadata;
    private @Nullable ActorRef<Command> topology;
    private boolean isCheckScheduled;

    private TopologyHost(ActorContext<TopologyMessage> actor, int node, MetadataCache metadata) {
        this.actor = actor;
        this.node = node;
        this.metadata = metadata;
    }

    static Behavior<TopologyMessage> create(int node, MetadataCache metadata) {
        return Behaviors.setup(actor -> {
            TopologyHost host = new TopologyHost(actor, node, metadata);
            return Behaviors.receive(TopologyMessage.class)
                    .onAnyMessage(host::onMessage)
                    .onSignal(Terminated.class, host::onTerminated)
                    .build();
        });
    }

    private Behavior<TopologyMessage> onMessage(TopologyMessage message) {
        if (message instanceof Command command) onCommand(command);
        else if (message instanceof Check) onCheck();
        else return Behaviors.unhandled();
        return Behaviors.same();
    }

    private void onCommand(Command command) {
        if (!hasController()) {
            command.replyTo()
                    .tell(new TopologyReply.Refused(new Refusal(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "the store of exchanges and bindings moves to another node")));
            return;
        }
        if (topology == null) {
            topology = actor.spawn(
                    PersistentTopology.create(
                            actor.getSystem().settings().config().getConfig("akkord.exchanges"), metadata::image),
                    NAME);
            actor.watch(topology);
            scheduleCheck();
        }
        topology.tell(command);
    }

    private void onCheck() {
        isCheckScheduled = false;
        if (topology == null) return;
        if (hasController()) scheduleCheck();
        else actor.stop(topology);
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) actor.scheduleOnce(CHECK_INTERVAL, actor.getSelf(), new Check());
        isCheckScheduled = true;
    }

    private Behavior<TopologyMessage> onTerminated(Terminated stopped) {
        topology = null;
        return Behaviors.same();
    }

    private boolean hasController() {
        return metadata.image().controllerNode() == node;
    }
}
