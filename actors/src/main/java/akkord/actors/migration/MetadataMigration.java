package akkord.actors.migration;

import akkord.actors.controller.ControllerEvent;
import akkord.actors.controller.ControllerEvent.ConfigsChanged;
import akkord.actors.controller.ControllerEvent.FeatureLevelRaised;
import akkord.actors.controller.ControllerState;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Takes a cluster from below {@link FeatureLevel#SERVED_MIN} to the newest level. The controller stores these events before it sends any
 * metadata, so no node works at a lower level. The handshake between nodes has made sure that no older node is a member.
 */
public final class MetadataMigration {

    /** Below this level {@code remote.storage.enable} was accepted and ignored. */
    private static final int TIERED_STORAGE_LEVEL = 4;

    private MetadataMigration() {}

    /** The level is raised last, so that an interrupted migration is found again. */
    public static List<ControllerEvent> events(ControllerState state) {
        List<ControllerEvent> events = new ArrayList<>();
        if (state.featureLevel() < TIERED_STORAGE_LEVEL)
            for (TopicImage topic : state.topics().values()) if (topic.isTiered()) events.add(keepUntiered(topic));
        if (state.featureLevel() < FeatureLevel.SERVED_MIN) events.add(new FeatureLevelRaised(FeatureLevel.NEWEST));
        return events;
    }

    /** Tiering would end the topic's compaction and change its retention, and the cluster may have no object store. */
    private static ControllerEvent keepUntiered(TopicImage topic) {
        Map<String, String> config = new HashMap<>(topic.config());
        config.remove(TieredTopics.ENABLE);
        return new ConfigsChanged(Map.of(topic.name(), Map.copyOf(config)), Map.of(), List.of(), Map.of());
    }
}
