package akkord.actors.controller.shell;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.MetadataUpdate.Part;
import akkord.protocol.controller.UpdatePacking;
import akkord.protocol.controller.UpdateParts;
import akkord.protocol.metadata.Feature;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Who is sent the updates: one for each node, the last that asked, until the node is removed for good. Forgotten with the
 * controller: they ask again.
 *
 * <p>They are not watched. A system message to a process that has just taken the place of a killed one, before it is a
 * member, makes Artery (Akka 2.8.5) lose the first one after it has joined: it counts them anew from the moment it has
 * forgotten the killed one, and who receives them takes a number that has been before for a repetition. What is lost may
 * be the shard coordinator's watch of the killed process's region; the new one is then never given its shard.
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

    void send(MetadataUpdate update, int featureLevel) {
        send(update, featureLevel, byNode.values());
    }

    void send(MetadataUpdate update, int featureLevel, ActorRef<MetadataUpdate> subscriber) {
        send(update, featureLevel, List.of(subscriber));
    }

    /** The one on this node takes it as it is. */
    private void send(MetadataUpdate update, int featureLevel, Collection<ActorRef<MetadataUpdate>> to) {
        int partBytesMax =
                Feature.LARGE_METADATA.isAllowedAt(featureLevel) ? UpdateParts.PART_BYTES_MAX : Integer.MAX_VALUE;
        for (MetadataUpdate each : UpdateParts.cut(update, partBytesMax)) {
            MetadataUpdate packed = null;
            for (ActorRef<MetadataUpdate> subscriber : to) {
                boolean isHere = subscriber.path().address().hasLocalScope();
                if (!isHere && packed == null) packed = each instanceof Part part ? packing.pack(part) : each;
                subscriber.tell(isHere || packed == null ? each : packed);
            }
        }
    }
}
