package akkord.protocol.metadata;

import akkord.protocol.config.TieredTopics;
import akkord.protocol.domain.TopicId;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One topic.
 *
 * @param config only what was set on the topic itself
 * @param partitions by partition number
 * @param expansions the last additions of partitions, oldest first; an older Akkord stores and sends none
 * @param tierGeneration how often tiered storage was switched on after the topic's creation. Each generation has its own remote
 *     segments, so that switching it off and on again brings back no deleted records
 */
public record TopicImage(
        String name,
        TopicId id,
        boolean internal,
        Map<String, String> config,
        List<PartitionImage> partitions,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Expansion> expansions,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int tierGeneration) {

    private static final int EXPANSIONS_MAX = 32;

    /** @param version of the first image with the added partitions */
    public record Expansion(long version, int partitionsBefore) {}

    public TopicImage {
        config = Map.copyOf(config);
        partitions = List.copyOf(partitions);
        expansions = expansions == null ? List.of() : List.copyOf(expansions);
    }

    /** A topic that has never gained partitions. */
    public TopicImage(
            String name, TopicId id, boolean internal, Map<String, String> config, List<PartitionImage> partitions) {
        this(name, id, internal, config, partitions, List.of(), 0);
    }

    public TopicImage withConfig(Map<String, String> newConfig) {
        int generation = !isTiered() && TieredTopics.isEnabled(newConfig) ? tierGeneration + 1 : tierGeneration;
        return new TopicImage(name, id, internal, newConfig, partitions, expansions, generation);
    }

    @JsonIgnore
    public boolean isTiered() {
        return TieredTopics.isEnabled(config);
    }

    /** With {@code more} after the partitions there are. @param version of the first image that has them */
    public TopicImage withMorePartitions(List<PartitionImage> more, long version) {
        List<PartitionImage> all = new ArrayList<>(partitions);
        all.addAll(more);
        List<Expansion> history = new ArrayList<>(expansions);
        history.add(new Expansion(version, partitions.size()));
        if (history.size() > EXPANSIONS_MAX) history.remove(0);
        return new TopicImage(name, id, internal, config, all, history, tierGeneration);
    }

    public TopicImage withPartitions(List<PartitionImage> newPartitions) {
        return new TopicImage(name, id, internal, config, newPartitions, expansions, tierGeneration);
    }

    /**
     * The number of partitions in the image of that version, or at the topic's creation if that was later. Exact unless the topic
     * has gained partitions more than {@value #EXPANSIONS_MAX} times since.
     */
    public int partitionCountAt(long version) {
        for (Expansion expansion : expansions) if (expansion.version() > version) return expansion.partitionsBefore();
        return partitions.size();
    }
}
