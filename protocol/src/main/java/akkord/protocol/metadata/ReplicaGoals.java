package akkord.protocol.metadata;

import akkord.protocol.config.TopicName;
import akkord.protocol.config.TopicSettings;
import java.util.List;
import java.util.Map;

/** How many replicas a topic gains as the cluster grows. */
public final class ReplicaGoals {

    private ReplicaGoals() {}

    /**
     * The replicas that the topic's partitions gain as nodes join; 0 if they keep those that they have. Queues and internal topics need no
     * recorded goal, so those of earlier versions and of restores gain replicas too.
     *
     * @param safeFactor {@link akkord.protocol.config.BrokerSettings#defaultReplicationFactor}
     */
    public static int of(TopicImage topic, Map<String, TopicImage> all, int safeFactor) {
        if (topic.replicasWanted() > 0) return topic.replicasWanted();
        return InternalTopics.includes(topic)
                        || topic.config().containsKey(TopicSettings.QUEUE_KEY)
                        || isDefaultOfADoor(topic, all)
                ? safeFactor
                : 0;
    }

    /** Release 0.3.0 recorded no goal for the default topics of STOMP and MQTT. Where MQTT has never run, {@code mqtt} is a plain topic. */
    private static boolean isDefaultOfADoor(TopicImage topic, Map<String, TopicImage> all) {
        return switch (topic.name()) {
            case "amq.topic", "amq.direct" -> true;
            case "mqtt" -> all.containsKey(TopicName.MQTT_STATE);
            default -> false;
        };
    }

    /** The sorted names of the topics that have a partition with one replica; none in a cluster of one node. */
    public static List<String> unreplicated(MetadataImage image) {
        if (image.nodes().size() < 2) return List.of();
        return image.topics().values().stream()
                .filter(topic -> topic.partitions().stream().anyMatch(partition -> partition.replicationFactor() == 1))
                .map(TopicImage::name)
                .sorted()
                .toList();
    }
}
