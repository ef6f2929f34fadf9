package akkord.protocol.metadata;

import akkord.protocol.config.RoutingSettings;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.domain.TopicId;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One topic.
 *
 * @param config only what was set on the topic itself
 * @param partitions by partition number
 * @param expansions the last additions of partitions, oldest first; an older Akkord stores and sends none
 * @param routingChanges the last changes of the routing settings, oldest first
 * @param tierGeneration how often tiered storage was switched on after the topic's creation. Each generation has its own remote
 *     segments, so that switching it off and on again brings back no deleted records
 * @param mirror null unless a mirror copies the topic, or has done so
 * @param replicasWanted the number of replicas that the partitions gain as nodes join; 0 if none was recorded. See {@link ReplicaGoals}
 * @param tableChanges null unless the topic has had an Iceberg table
 */
public record TopicImage(
        String name,
        TopicId id,
        boolean internal,
        Map<String, String> config,
        List<PartitionImage> partitions,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Expansion> expansions,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RoutingChange> routingChanges,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int tierGeneration,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable MirroredTopic mirror,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int replicasWanted,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TableChanges tableChanges) {

    private static final int EXPANSIONS_MAX = 32;
    private static final int ROUTING_CHANGES_MAX = 4;

    /** @param version of the first image with the added partitions */
    public record Expansion(long version, int partitionsBefore) {}

    /**
     * @param version of the first image with the new settings
     * @param before null if those settings, and all earlier ones, are no longer kept
     */
    public record RoutingChange(long version, @Nullable RoutingSettings before) {}

    public TopicImage {
        config = Map.copyOf(config);
        partitions = List.copyOf(partitions);
        expansions = expansions == null ? List.of() : List.copyOf(expansions);
        routingChanges = routingChanges == null ? List.of() : List.copyOf(routingChanges);
    }

    /** A topic that has never gained partitions. */
    public TopicImage(
            String name, TopicId id, boolean internal, Map<String, String> config, List<PartitionImage> partitions) {
        this(name, id, internal, config, partitions, List.of(), List.of(), 0, null, 0, null);
    }

    /** @param version of the first image that has the new settings */
    public TopicImage withConfig(Map<String, String> newConfig, long version) {
        List<RoutingChange> history = new ArrayList<>(routingChanges);
        RoutingSettings before = RoutingSettings.of(config);
        if (!before.equals(RoutingSettings.of(newConfig))) history.add(new RoutingChange(version, before));
        if (history.size() > ROUTING_CHANGES_MAX + 1) history.remove(0);
        if (history.size() > ROUTING_CHANGES_MAX)
            history.set(0, new RoutingChange(history.get(0).version(), null));
        int generation = !isTiered() && TieredTopics.isEnabled(newConfig) ? tierGeneration + 1 : tierGeneration;
        return new TopicImage(
                name,
                id,
                internal,
                newConfig,
                partitions,
                expansions,
                history,
                generation,
                mirror,
                replicasWanted,
                TableChanges.after(tableChanges, config, newConfig));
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
        return new TopicImage(
                name,
                id,
                internal,
                config,
                all,
                history,
                routingChanges,
                tierGeneration,
                mirror,
                replicasWanted,
                tableChanges);
    }

    public TopicImage withPartitions(List<PartitionImage> newPartitions) {
        return new TopicImage(
                name,
                id,
                internal,
                config,
                newPartitions,
                expansions,
                routingChanges,
                tierGeneration,
                mirror,
                replicasWanted,
                tableChanges);
    }

    public TopicImage withMirror(@Nullable MirroredTopic other) {
        return new TopicImage(
                name,
                id,
                internal,
                config,
                partitions,
                expansions,
                routingChanges,
                tierGeneration,
                other,
                replicasWanted,
                tableChanges);
    }

    /** The replicas of the partition that has the fewest, without those that a move adds. */
    public int replicationFactor() {
        return partitions.stream()
                .mapToInt(PartitionImage::replicationFactor)
                .min()
                .orElse(0);
    }

    public TopicImage withReplicasWanted(int count) {
        return new TopicImage(
                name,
                id,
                internal,
                config,
                partitions,
                expansions,
                routingChanges,
                tierGeneration,
                mirror,
                count,
                tableChanges);
    }

    /** Whether only its mirror writes to it. */
    @JsonIgnore
    public boolean isReadOnly() {
        return mirror != null && mirror.phase() != MirroredTopic.Phase.PROMOTED;
    }

    public boolean isOfMirror(String mirrorName) {
        return mirror != null && mirror.mirror().equals(mirrorName);
    }

    /**
     * The number of partitions in the image of that version, or at the topic's creation if that was later. Exact unless the topic
     * has gained partitions more than {@value #EXPANSIONS_MAX} times since.
     */
    public int partitionCountAt(long version) {
        for (Expansion expansion : expansions) if (expansion.version() > version) return expansion.partitionsBefore();
        return partitions.size();
    }

    /**
     * The routing settings in the image of that version, or at the topic's creation if that was later. Null if they have changed
     * more than {@value #ROUTING_CHANGES_MAX} times since.
     */
    public @Nullable RoutingSettings routingAt(long version) {
        for (RoutingChange change : routingChanges) if (change.version() > version) return change.before();
        return RoutingSettings.of(config);
    }
}
