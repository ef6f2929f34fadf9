package akkord.protocol.quota;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.metadata.MetadataImage;

/**
 * The number of partitions that a topic change counts against {@code controller_mutation_rate}, given the metadata
 * before it.
 */
public record PartitionCounts(MetadataImage image, BrokerSettings settings) {
    /** @param partitions below 1: the default */
    public long created(int partitions) {
        return partitions > 0 ? partitions : settings.numPartitions();
    }

    public long added(String topic, int total) {
        return Math.max(0, total - deleted(topic));
    }

    public long deleted(String topic) {
        return image.topic(topic).map(known -> known.partitions().size()).orElse(0);
    }
}
