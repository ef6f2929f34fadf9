package akkord.protocol.group.streams;

import java.util.Map;

/**
 * A topic that belongs to the application and is created for it.
 *
 * @param partitions 0 to derive the count from the related topics
 * @param replicationFactor 0 for the default
 */
public record InternalTopic(String name, int partitions, int replicationFactor, Map<String, String> config) {

    public InternalTopic {
        config = Map.copyOf(config);
    }

    public InternalTopic withPartitions(int count) {
        return new InternalTopic(name, count, replicationFactor, config);
    }
}
