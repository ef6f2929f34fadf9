package akkord.sharding.exchange;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.TopologyAccess;
import akkord.protocol.exchange.TopologyMessage;
import akkord.protocol.exchange.TopologyMessage.Command;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.metadata.MetadataCache;
import akkord.sharding.ask.Asks;
import akkord.sharding.ask.WellKnown;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Sends this node's requests to the {@link TopologyHost} of the controller's node. Thread-safe. */
public final class TopologyLink implements TopologyAccess {

    private final ActorSystem<?> system;
    private final int node;
    private final MetadataCache metadata;
    private final IntFunction<Optional<Address>> addresses;
    private final ActorRef<TopologyMessage> host;

    /** @param addresses the cluster address of a node, by its id */
    public TopologyLink(
            ActorSystem<?> system, int node, MetadataCache metadata, IntFunction<Optional<Address>> addresses) {
        this.system = system;
        this.node = node;
        this.metadata = metadata;
        this.addresses = addresses;
        host = system.systemActorOf(TopologyHost.create(node, metadata), TopologyHost.NAME, Props.empty());
    }

    @Override
    public CompletionStage<TopologyReply> ask(TopologyRequest request, Duration atMost) {
        int controller = metadata.image().controllerNode();
        if (controller == node)
            return Asks.<TopologyMessage, TopologyReply>ask(
                    system, host, atMost, replyTo -> new Command(request, replyTo));
        CompletableFuture<TopologyReply> reply = new CompletableFuture<>();
        Optional<Address> address = controller < 0 ? Optional.empty() : addresses.apply(controller);
        if (address.isEmpty())
            reply.completeExceptionally(
                    new RefusedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the cluster has no controller"));
        else
            WellKnown.<TopologyReply>ask(
                            system, address.get(), TopologyHost.NAME, atMost, replyTo -> new Command(request, replyTo))
                    .whenCompleteAsync(
                            (answer, failure) -> {
                                if (failure == null) reply.complete(answer);
                                else reply.completeExceptionally(failure);
                            },
                            Runnable::run);
        return reply;
    }
}
