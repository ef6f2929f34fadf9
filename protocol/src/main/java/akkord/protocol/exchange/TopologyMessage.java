package akkord.protocol.exchange;

import akka.actor.typed.ActorRef;

/** Crosses nodes: bound to the jackson-cbor serializer. */
public interface TopologyMessage {

    /** A request on its way to the actor that stores the topology. */
    record Command(TopologyRequest request, ActorRef<TopologyReply> replyTo) implements TopologyMessage {}
}
