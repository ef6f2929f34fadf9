package akkord.protocol.services.mirror.source;

import akkord.protocol.domain.TopicId;
import java.util.List;

/**
 * A topic of the source.
 *
 * @param id {@link TopicId#ZERO} before Kafka 2.8
 * @param partitions by number
 */
public record SourceTopic(String name, TopicId id, boolean internal, int replicationFactor, List<Leader> partitions) {

    /**
     * @param broker negative if the partition has no leader
     * @param epoch -1 before Kafka 2.4, whose epochs in the metadata are not reliable
     */
    public record Leader(int broker, int epoch) {}
}
