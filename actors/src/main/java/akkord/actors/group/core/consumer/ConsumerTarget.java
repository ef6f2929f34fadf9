package akkord.actors.group.core.consumer;

import akkord.protocol.group.TopicIdPartitions;
import java.util.List;
import java.util.Map;

/**
 * A target assignment.
 *
 * @param epoch the group epoch, which increases with every target
 * @param assignor the name of the assignor that computed it
 * @param metadataVersion of the metadata image that it was computed from
 * @param topics the subscribed topics, sorted by name
 * @param members the partitions of each member, by member id
 */
public record ConsumerTarget(
        int epoch,
        String assignor,
        long metadataVersion,
        List<SubscribedTopic> topics,
        Map<String, List<TopicIdPartitions>> members) {

    /** The target of a group that has never had members. */
    public static final ConsumerTarget NONE = new ConsumerTarget(0, "", 0, List.of(), Map.of());

    public ConsumerTarget {
        topics = List.copyOf(topics);
        members = Map.copyOf(members);
    }

    public List<TopicIdPartitions> of(String memberId) {
        return members.getOrDefault(memberId, List.of());
    }
}
