package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The racks of members and of partition replicas.
 *
 * @param ofMembers by member id, for the members that have sent a rack
 * @param ofPartitions empty if no member has sent a rack
 */
public record Racks(Map<String, String> ofMembers, Map<TopicIdPartition, Set<String>> ofPartitions) {

    /** No rack information. */
    public static final Racks UNKNOWN = new Racks(Map.of(), Map.of());

    public Racks {
        ofMembers = Map.copyOf(ofMembers);
        ofPartitions = Map.copyOf(ofPartitions);
    }

    /** Looks up the replica racks of {@code topics} in {@code image}. */
    public static Racks of(Map<String, String> ofMembers, Collection<SubscribedTopic> topics, MetadataImage image) {
        if (ofMembers.isEmpty()) return UNKNOWN;
        Map<TopicIdPartition, Set<String>> ofPartitions = new HashMap<>();
        for (SubscribedTopic wanted : topics) {
            TopicImage topic = image.topic(wanted.id()).orElse(null);
            if (topic == null) continue;
            for (int partition = 0; partition < topic.partitions().size(); partition++)
                ofPartitions.put(
                        new TopicIdPartition(topic.id(), partition),
                        ofReplicas(topic.partitions().get(partition), image));
        }
        return new Racks(ofMembers, ofPartitions);
    }

    private static Set<String> ofReplicas(PartitionImage partition, MetadataImage image) {
        Set<String> racks = new HashSet<>();
        for (int id : partition.replicas()) {
            NodeImage node = image.nodes().get(id);
            if (node != null && node.rack() != null) racks.add(node.rack());
        }
        return racks;
    }

    boolean areKnown() {
        return !ofMembers.isEmpty() && !ofPartitions.isEmpty();
    }

    /** Whether the partition has a replica on the member's rack. */
    boolean isNear(String member, TopicIdPartition partition) {
        String rack = ofMembers.get(member);
        return rack != null && ofPartitions.getOrDefault(partition, Set.of()).contains(rack);
    }

    /** Whether the partition has a replica on any member's rack. */
    boolean isNearAnybody(TopicIdPartition partition) {
        return !Collections.disjoint(ofPartitions.getOrDefault(partition, Set.of()), ofMembers.values());
    }
}
