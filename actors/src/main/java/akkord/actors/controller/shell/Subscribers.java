package akkord.actors.controller.shell;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.MetadataUpdate.Part;
import akkord.protocol.controller.UpdatePacking;
import akkord.protocol.controller.UpdateParts;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The subscribers to metadata updates: the latest one of each node, until the node is unregistered. They are not
 * persisted; nodes subscribe again to a new controller.
 *
 * <p>Subscribers are not watched, because of a bug in Artery (Akka 2.8.5). If a system message goes to a process that
 * has replaced a killed one but is not yet a member, the first system message after it joins is lost: the sender
 * restarts its sequence numbers when it forgets the killed process, and the receiver takes the reused number for a
 * duplicate. The lost message may be the shard coordinator's watch of the killed process's region, and the new process
 * then never gets its shard.
 */
final class Subscribers {

    private final Map<Integer, ActorRef<MetadataUpdate>> byNode = new HashMap<>();
    private final UpdatePacking packing;

    Subscribers(UpdatePacking packing) {
        this.packing = packing;
    }

    void add(int node, ActorRef<MetadataUpdate> subscriber) {
        byNode.put(node, subscriber);
    }

    void remove(int node) {
        byNode.remove(node);
    }

    void send(MetadataUpdate update) {
        send(update, byNode.values());
    }

    void send(MetadataUpdate update, ActorRef<MetadataUpdate> subscriber) {
        send(update, List.of(subscriber));
    }

    /** The local subscriber gets the update without packing. */
    private void send(MetadataUpdate update, Collection<ActorRef<MetadataUpdate>> to) {
        for (MetadataUpdate each : UpdateParts.cut(update, UpdateParts.PART_BYTES_MAX)) {
            MetadataUpdate packed = null;
            for (ActorRef<MetadataUpdate> subscriber : to) {
                boolean isHere = subscriber.path().address().hasLocalScope();
                if (!isHere && packed == null) packed = each instanceof Part part ? packing.pack(part) : each;
                subscriber.tell(isHere || packed == null ? each : packed);
            }
        }
    }
}
