package akkord.actors.controller;

import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the metadata update that nodes get for an event. */
public final class Deltas {

    private Deltas() {}

    /**
     * Returns empty if the event does not change the image.
     *
     * @param after the state right after {@code event}
     */
    public static Optional<MetadataUpdate> of(ControllerEvent event, ControllerState after, int controllerNode) {
        ChangedParts touched = event.changedParts();
        if (touched.equals(ChangedParts.nothing())) return Optional.empty();
        if (touched.everything()) return Optional.of(new MetadataUpdate.Whole(after.image(controllerNode)));
        // An event may name a topic several times, and UpdateParts would join the repeats into one topic with more
        // partitions.
        List<TopicImage> topics =
                touched.topics().stream().distinct().map(after::existingTopic).toList();
        List<NodeImage> nodes =
                touched.nodes().stream().map(after::existingNode).toList();
        Map<Integer, Map<String, String>> nodeConfig = new HashMap<>();
        touched.nodeConfig()
                .forEach(node -> nodeConfig.put(node, after.nodeConfig().getOrDefault(node, Map.of())));
        Map<String, Map<String, String>> groupConfig = new HashMap<>();
        touched.groupConfig()
                .forEach(group -> groupConfig.put(group, after.groupConfig().getOrDefault(group, Map.of())));
        return Optional.of(new MetadataUpdate.Delta(
                after.version(),
                controllerNode,
                topics,
                touched.deletedTopics(),
                nodes,
                touched.removedNodes(),
                Map.copyOf(nodeConfig),
                Map.copyOf(groupConfig),
                touched.security()));
    }
}
