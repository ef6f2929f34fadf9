package akkord.sharding.exchange;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akkord.actors.exchange.PersistentTopology;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.exchange.TopologyAccess;
import akkord.protocol.exchange.TopologyMessage.Command;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.metadata.MetadataCache;
import akkord.sharding.ask.BesideController;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Sends this node's requests to the topology's actor, which runs beside the controller. Thread-safe. */
public final class TopologyLink implements TopologyAccess {

    private final BesideController<Command> host;

    /** @param addresses the cluster address of a node, by its id */
    public TopologyLink(
            ActorSystem<?> system, int node, MetadataCache metadata, IntFunction<Optional<Address>> addresses) {
        BesideController.Hosted<Command> topology = new BesideController.Hosted<>() {
            @Override
            public Behavior<Command> behavior() {
                return PersistentTopology.create(
                        system.settings().config().getConfig("akkord.exchanges"), metadata::image);
            }

            @Override
            public void refuse(Command command) {
                Refusal why = new Refusal(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "the store of exchanges and bindings moves to another node");
                command.replyTo().tell(new TopologyReply.Refused(why));
            }
        };
        host = new BesideController<>(
                system, new BesideController.Node(node, metadata, addresses), "exchanges", Command.class, topology);
    }

    @Override
    public CompletionStage<TopologyReply> ask(TopologyRequest request, Duration atMost) {
        return host.ask(host.controller(), atMost, replyTo -> new Command(request, replyTo));
    }
}
