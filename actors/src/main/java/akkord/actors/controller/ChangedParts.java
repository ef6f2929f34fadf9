package akkord.actors.controller;

import akkord.protocol.security.SecurityChange;
import java.util.List;

/**
 * The parts of the image that an event changed.
 *
 * @param everything the lists cannot describe the change, so subscribers need the whole image
 */
public record ChangedParts(
        List<String> topics,
        List<String> deletedTopics,
        List<Integer> nodes,
        List<Integer> removedNodes,
        List<Integer> nodeConfig,
        List<String> groupConfig,
        boolean everything,
        SecurityChange security) {

    /** Without users, ACLs and quotas. */
    public ChangedParts(
            List<String> topics,
            List<String> deletedTopics,
            List<Integer> nodes,
            List<Integer> removedNodes,
            List<Integer> nodeConfig,
            List<String> groupConfig,
            boolean everything) {
        this(topics, deletedTopics, nodes, removedNodes, nodeConfig, groupConfig, everything, SecurityChange.NONE);
    }

    static ChangedParts security(SecurityChange change) {
        return new ChangedParts(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), false, change);
    }

    static ChangedParts nothing() {
        return new ChangedParts(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), false);
    }

    static ChangedParts all() {
        return new ChangedParts(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), true);
    }

    static ChangedParts topics(List<String> topics) {
        return new ChangedParts(topics, List.of(), List.of(), List.of(), List.of(), List.of(), false);
    }

    static ChangedParts deletedTopics(List<String> topics) {
        return new ChangedParts(List.of(), topics, List.of(), List.of(), List.of(), List.of(), false);
    }

    static ChangedParts configs(List<String> topics, List<Integer> nodeConfig, List<String> groupConfig) {
        return new ChangedParts(topics, List.of(), List.of(), List.of(), nodeConfig, groupConfig, false);
    }

    static ChangedParts removedNode(int node) {
        return new ChangedParts(List.of(), List.of(), List.of(), List.of(node), List.of(), List.of(), false);
    }

    static ChangedParts node(int node, List<PartitionChanges> partitions) {
        List<String> topics = partitions.stream().map(PartitionChanges::topic).toList();
        return new ChangedParts(topics, List.of(), List.of(node), List.of(), List.of(), List.of(), false);
    }
}
