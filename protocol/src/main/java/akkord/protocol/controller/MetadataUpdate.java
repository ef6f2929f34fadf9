package akkord.protocol.controller;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.SecurityChange;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Metadata updates from the controller to every node, in order. */
public sealed interface MetadataUpdate extends ControllerMessage {

    /** The whole image. */
    record Whole(MetadataImage image) implements MetadataUpdate {}

    /**
     * A part of an update that is too large for one message; {@link UpdateParts} splits and joins them.
     *
     * @param number from 0; parts are sent in order, with nothing between them
     * @param clusterId set if the update is a whole image, encoded as a delta from an empty one; null for a delta
     */
    record Part(int number, boolean last, @Nullable String clusterId, Delta delta) implements MetadataUpdate {}

    /** A {@link Part} on its way to another node, see {@link UpdatePacking}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Packed(int serializer, String manifest, byte[] bytes) implements MetadataUpdate {}

    /**
     * The changes from {@code version - 1} to {@code version}. A node that holds another version requests the whole
     * image with {@link ControllerCommand.Subscribe}.
     *
     * @param topics new or changed, whole
     * @param deletedTopics by name
     * @param nodes new or changed
     * @param nodeConfig new or changed, whole; an empty map removes all of a node's settings
     * @param groupConfig the same, by group
     * @param security changes of users, ACLs and quotas
     * @param mirrors only in the {@link Part}s of a whole image: a change of a mirror is sent as a whole image
     */
    record Delta(
            long version,
            int controllerNode,
            List<TopicImage> topics,
            List<String> deletedTopics,
            List<NodeImage> nodes,
            List<Integer> removedNodes,
            Map<Integer, Map<String, String>> nodeConfig,
            Map<String, Map<String, String>> groupConfig,
            SecurityChange security,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MirrorImage> mirrors)
            implements MetadataUpdate {

        public Delta {
            mirrors = mirrors == null ? List.of() : mirrors;
        }

        /** Without mirrors. */
        public Delta(
                long version,
                int controllerNode,
                List<TopicImage> topics,
                List<String> deletedTopics,
                List<NodeImage> nodes,
                List<Integer> removedNodes,
                Map<Integer, Map<String, String>> nodeConfig,
                Map<String, Map<String, String>> groupConfig,
                SecurityChange security) {
            this(
                    version,
                    controllerNode,
                    topics,
                    deletedTopics,
                    nodes,
                    removedNodes,
                    nodeConfig,
                    groupConfig,
                    security,
                    List.of());
        }

        /** Without users, ACLs and quotas. */
        public Delta(
                long version,
                int controllerNode,
                List<TopicImage> topics,
                List<String> deletedTopics,
                List<NodeImage> nodes,
                List<Integer> removedNodes,
                Map<Integer, Map<String, String>> nodeConfig,
                Map<String, Map<String, String>> groupConfig) {
            this(
                    version,
                    controllerNode,
                    topics,
                    deletedTopics,
                    nodes,
                    removedNodes,
                    nodeConfig,
                    groupConfig,
                    SecurityChange.NONE);
        }

        /** Without settings of groups. */
        public Delta(
                long version,
                int controllerNode,
                List<TopicImage> topics,
                List<String> deletedTopics,
                List<NodeImage> nodes,
                List<Integer> removedNodes,
                Map<Integer, Map<String, String>> nodeConfig) {
            this(version, controllerNode, topics, deletedTopics, nodes, removedNodes, nodeConfig, Map.of());
        }
    }
}
