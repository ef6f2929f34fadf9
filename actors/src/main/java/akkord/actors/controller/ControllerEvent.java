package akkord.actors.controller;

import akkord.protocol.config.BrokerSpaceKeys;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.MirroredTopic;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.SecurityChange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A decision of the controller, as stored in the journal. One event holds all changes of one request, so creating
 * thousands of partitions takes one write and one {@link akkord.protocol.controller.MetadataUpdate.Delta}. Events hold
 * results (ids, leaders, epochs), not the rules behind them, so a newer Akkord replays an old journal to the same
 * state.
 */
public sealed interface ControllerEvent extends ControllerPersisted {

    ControllerState applyTo(ControllerState state);

    ChangedParts changedParts();

    record ClusterFormed(String clusterId) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withClusterId(clusterId);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.all();
        }
    }

    /**
     * A controller has started on {@code node}. This first write fences the previous controller: the journal refuses
     * either that one's later writes or this one. Without it, a controller with nothing to write could keep answering
     * from outdated state.
     */
    record ControllerTookOver(int node) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state;
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.nothing();
        }
    }

    record TopicsCreated(List<TopicImage> topics) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withTopics(topics);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.topics(topics.stream().map(TopicImage::name).toList());
        }
    }

    record TopicsDeleted(List<DeletedTopic> topics) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withoutTopics(names());
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.deletedTopics(names());
        }

        private List<String> names() {
            return topics.stream().map(DeletedTopic::name).toList();
        }
    }

    record DeletedTopic(String name, TopicId id) {}

    record PartitionsAdded(List<AddedPartitions> topics) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withTopics(
                    topics.stream().map(added -> added.appliedTo(state)).toList());
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.topics(
                    topics.stream().map(AddedPartitions::topic).toList());
        }
    }

    /** @param partitions only the new partitions, which are numbered after the existing ones */
    record AddedPartitions(String topic, List<PartitionImage> partitions) {
        TopicImage appliedTo(ControllerState state) {
            return state.existingTopic(topic).withMorePartitions(partitions, state.version() + 1);
        }
    }

    /**
     * @param topics the complete settings of each changed topic, by name
     * @param nodes the complete settings of each changed node, by id; -1 for all nodes
     * @param partitions changes caused by a lower {@code min.insync.replicas}
     * @param groups the complete settings of each changed group, by name
     */
    record ConfigsChanged(
            Map<String, Map<String, String>> topics,
            Map<Integer, Map<String, String>> nodes,
            List<PartitionChanges> partitions,
            Map<String, Map<String, String>> groups)
            implements ControllerEvent {

        /** Events of older versions lack {@code partitions} and {@code groups}. */
        public ConfigsChanged {
            partitions = partitions == null ? List.of() : partitions;
            groups = groups == null ? Map.of() : groups;
        }

        @Override
        public ControllerState applyTo(ControllerState state) {
            List<TopicImage> changed = topics.entrySet().stream()
                    .map(entry -> state.existingTopic(entry.getKey()).withConfig(entry.getValue(), state.version() + 1))
                    .toList();
            return state.withConfigs(changed, nodes, groups, partitions);
        }

        @Override
        public ChangedParts changedParts() {
            Set<String> touched = new HashSet<>(topics.keySet());
            partitions.forEach(changes -> touched.add(changes.topic()));
            return ChangedParts.configs(
                    List.copyOf(touched), List.copyOf(nodes.keySet()), List.copyOf(groups.keySet()));
        }
    }

    /** @param partitions changes caused by the node's start or restart */
    record NodeRegistered(NodeImage node, List<PartitionChanges> partitions) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withNode(node, partitions);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.node(node.id(), partitions);
        }
    }

    /** @param silentMillis how long the node had been unreachable; 0 in events of older versions */
    record NodeStatusChanged(int node, NodeStatus status, List<PartitionChanges> partitions, long silentMillis)
            implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withNode(state.existingNode(node).withStatus(status), partitions);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.node(node, partitions);
        }
    }

    record FeatureLevelRaised(int level) implements ControllerEvent {

        /** Below this level MQTT and {@code amq.topic} were always separate. */
        private static final int ONE_SPACE_LEVEL = 5;

        @Override
        public ControllerState applyTo(ControllerState state) {
            ControllerState raised = state;
            for (NodeImage node : state.nodes().values())
                raised = raised.withNode(node.withFeatureLevels(level, node.featureLevelMax()), List.of());
            if (state.featureLevel() >= ONE_SPACE_LEVEL || level < ONE_SPACE_LEVEL) return raised;
            // Joining would show each protocol's messages to the subscribers of the others, so it waits for a command.
            Map<String, String> ofAll =
                    new HashMap<>(raised.nodeConfig().getOrDefault(LiveSettings.ALL_NODES, Map.of()));
            ofAll.put(BrokerSpaceKeys.JOINED, "false");
            return raised.withConfigs(
                    List.of(), Map.of(LiveSettings.ALL_NODES, Map.copyOf(ofAll)), Map.of(), List.of());
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.all();
        }
    }

    record SecurityChanged(SecurityChange change) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withSecurity(change);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.security(change);
        }
    }

    record MirrorStored(MirrorImage mirror) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withMirror(mirror);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.all();
        }
    }

    record MirrorDeleted(String name) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withoutMirror(name);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.all();
        }
    }

    /** @param partitions new leader epochs, only of partitions of {@code topics} */
    record MirroredTopicsChanged(Map<String, MirroredTopic> topics, List<PartitionChanges> partitions)
            implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            List<TopicImage> changed = topics.entrySet().stream()
                    .map(entry -> state.existingTopic(entry.getKey()).withMirror(entry.getValue()))
                    .toList();
            return state.withConfigs(changed, Map.of(), Map.of(), partitions);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.topics(List.copyOf(topics.keySet()));
        }
    }

    record NodeUnregistered(int node) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withoutNode(node);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.removedNode(node);
        }
    }

    /**
     * Leaders, in-sync replicas or epochs changed for a reason other than a node's registration or status.
     *
     * @param why the reason shown in the cluster log
     */
    record PartitionsChanged(List<PartitionChanges> partitions, String why) implements ControllerEvent {

        /** Events of older versions have no reason. */
        public PartitionsChanged {
            why = why == null ? "as was asked" : why;
        }

        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withPartitions(partitions);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.topics(
                    partitions.stream().map(PartitionChanges::topic).toList());
        }
    }

    record ProducerIdsAllocated(int node, long first, int count) implements ControllerEvent {
        @Override
        public ControllerState applyTo(ControllerState state) {
            return state.withNextProducerId(first + count);
        }

        @Override
        public ChangedParts changedParts() {
            return ChangedParts.nothing();
        }
    }
}
