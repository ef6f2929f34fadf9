package akkord.protocol.schema;

import akka.actor.typed.ActorRef;
import java.util.List;

/** Crosses nodes: bound to the jackson-cbor serializer. */
public interface SchemaMessage {

    /** A request on its way to the registry's actor. */
    record Command(SchemaRequest request, ActorRef<SchemaReply> replyTo) implements SchemaMessage {}

    /** Makes a node drop these subjects and ids from its cache. It replies with {@link Invalidated}. */
    record Invalidate(List<String> subjects, List<Integer> ids, ActorRef<Invalidated> replyTo)
            implements SchemaMessage {}

    record Invalidated(int node) implements SchemaMessage {}
}
