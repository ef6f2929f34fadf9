package akkord.actors.controller;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The controller's immutable state, which is also its snapshot.
 *
 * @param version grows by one with every change that nodes can see
 * @param clusterId empty before the cluster was formed
 * @param nodeConfig by node id, -1 for all nodes; contains no empty maps
 * @param nextProducerId the first id not yet allocated to a node
 * @param groupConfig by group name; contains no empty maps
 * @param deletedTopics the most recently deleted topics, so that returning nodes can delete their files
 * @param security users, ACLs and quotas
 * @param mirrors by name
 */
public record ControllerState(
        long version,
        String clusterId,
        Map<Integer, NodeImage> nodes,
        Map<String, TopicImage> topics,
        Map<Integer, Map<String, String>> nodeConfig,
        long nextProducerId,
        Map<String, Map<String, String>> groupConfig,
        List<TopicId> deletedTopics,
        SecurityImage security,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, MirrorImage> mirrors)
        implements ControllerPersisted {

    /**
     * Each takes about 24 bytes in a snapshot. A node keeps the files of a topic that has dropped off this list, as it
     * does for any unknown topic.
     */
    private static final int DELETED_TOPICS_MAX = 100_000;

    /** Snapshots of older versions lack group settings, security and deleted topics. */
    public ControllerState {
        groupConfig = groupConfig == null ? Map.of() : groupConfig;
        deletedTopics = deletedTopics == null ? List.of() : deletedTopics;
        security = security == null ? SecurityImage.EMPTY : security;
        mirrors = mirrors == null ? Map.of() : mirrors;
    }

    /** Without mirrors. */
    public ControllerState(
            long version,
            String clusterId,
            Map<Integer, NodeImage> nodes,
            Map<String, TopicImage> topics,
            Map<Integer, Map<String, String>> nodeConfig,
            long nextProducerId,
            Map<String, Map<String, String>> groupConfig,
            List<TopicId> deletedTopics,
            SecurityImage security) {
        this(
                version,
                clusterId,
                nodes,
                topics,
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                security,
                Map.of());
    }

    /** Without users, ACLs and quotas. */
    public ControllerState(
            long version,
            String clusterId,
            Map<Integer, NodeImage> nodes,
            Map<String, TopicImage> topics,
            Map<Integer, Map<String, String>> nodeConfig,
            long nextProducerId,
            Map<String, Map<String, String>> groupConfig,
            List<TopicId> deletedTopics) {
        this(
                version,
                clusterId,
                nodes,
                topics,
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                SecurityImage.EMPTY);
    }

    public static final ControllerState EMPTY =
            new ControllerState(0, "", Map.of(), Map.of(), Map.of(), 0, Map.of(), List.of());

    @JsonIgnore
    public boolean isFormed() {
        return !clusterId.isEmpty();
    }

    public MetadataImage image(int controllerNode) {
        return MetadataImage.of(
                version, clusterId, controllerNode, nodes, topics, nodeConfig, groupConfig, security, mirrors);
    }

    /** Ids of the nodes that can lead. */
    Set<Integer> liveNodes() {
        return nodes.values().stream()
                .filter(node -> node.status() == NodeStatus.UP)
                .map(NodeImage::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    public int featureLevel() {
        return FeatureLevel.inUse(nodes.values());
    }

    int partitionCount() {
        return topics.values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    /** @throws IllegalStateException when there is none: an event that does not fit this state */
    TopicImage existingTopic(String name) {
        TopicImage topic = topics.get(name);
        if (topic == null) throw new IllegalStateException("no topic " + name + " in version " + version);
        return topic;
    }

    NodeImage existingNode(int id) {
        NodeImage node = nodes.get(id);
        if (node == null) throw new IllegalStateException("no node " + id + " in version " + version);
        return node;
    }

    ControllerState withClusterId(String id) {
        return new ControllerState(
                version + 1,
                id,
                nodes,
                topics,
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                security,
                mirrors);
    }

    ControllerState withTopics(Collection<TopicImage> changed) {
        return withConfigs(changed, Map.of(), Map.of(), List.of());
    }

    ControllerState withoutTopics(Collection<String> names) {
        Map<String, TopicImage> fewer = copy(topics, map -> names.forEach(map::remove));
        List<TopicId> deleted = new ArrayList<>(deletedTopics);
        names.stream()
                .filter(topics::containsKey)
                .forEach(name -> deleted.add(existingTopic(name).id()));
        List<TopicId> latest = deleted.subList(Math.max(0, deleted.size() - DELETED_TOPICS_MAX), deleted.size());
        return new ControllerState(
                version + 1,
                clusterId,
                nodes,
                fewer,
                nodeConfig,
                nextProducerId,
                groupConfig,
                List.copyOf(latest),
                security,
                mirrors);
    }

    /** @param partitions changed on top of {@code changed} */
    ControllerState withConfigs(
            Collection<TopicImage> changed,
            Map<Integer, Map<String, String>> changedNodeConfig,
            Map<String, Map<String, String>> changedGroupConfig,
            List<PartitionChanges> partitions) {
        Map<String, TopicImage> after = topicsWith(changed);
        if (!partitions.isEmpty())
            after = copy(
                    after,
                    map -> partitions.forEach(
                            change -> map.computeIfPresent(change.topic(), (name, topic) -> change.appliedTo(topic))));
        return new ControllerState(
                version + 1,
                clusterId,
                nodes,
                after,
                configs(nodeConfig, changedNodeConfig),
                nextProducerId,
                configs(groupConfig, changedGroupConfig),
                deletedTopics,
                security,
                mirrors);
    }

    ControllerState withNode(NodeImage node, List<PartitionChanges> changes) {
        Map<Integer, NodeImage> changedNodes = copy(nodes, map -> map.put(node.id(), node));
        return new ControllerState(
                version + 1,
                clusterId,
                changedNodes,
                topicsWith(changed(changes)),
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                security,
                mirrors);
    }

    ControllerState withoutNode(int node) {
        Map<Integer, NodeImage> fewer = copy(nodes, map -> map.remove(node));
        return new ControllerState(
                version + 1,
                clusterId,
                fewer,
                topics,
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                security,
                mirrors);
    }

    ControllerState withPartitions(List<PartitionChanges> changes) {
        return withTopics(changed(changes));
    }

    ControllerState withSecurity(SecurityChange change) {
        return new ControllerState(
                version + 1,
                clusterId,
                nodes,
                topics,
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                security.with(change),
                mirrors);
    }

    ControllerState withMirror(MirrorImage mirror) {
        return withMirrors(copy(mirrors, map -> map.put(mirror.name(), mirror)), List.of());
    }

    /** Its promoted topics forget it. */
    ControllerState withoutMirror(String name) {
        List<TopicImage> released = topics.values().stream()
                .filter(topic -> topic.isOfMirror(name))
                .map(topic -> topic.withMirror(null))
                .toList();
        return withMirrors(copy(mirrors, map -> map.remove(name)), released);
    }

    private ControllerState withMirrors(Map<String, MirrorImage> all, List<TopicImage> changed) {
        return new ControllerState(
                version + 1,
                clusterId,
                nodes,
                topicsWith(changed),
                nodeConfig,
                nextProducerId,
                groupConfig,
                deletedTopics,
                security,
                all);
    }

    /** Not part of the image, so the version stays. */
    ControllerState withNextProducerId(long next) {
        return new ControllerState(
                version, clusterId, nodes, topics, nodeConfig, next, groupConfig, deletedTopics, security, mirrors);
    }

    private List<TopicImage> changed(List<PartitionChanges> changes) {
        return changes.stream()
                .map(change -> change.appliedTo(existingTopic(change.topic())))
                .toList();
    }

    private static <K> Map<K, Map<String, String>> configs(
            Map<K, Map<String, String>> present, Map<K, Map<String, String>> changed) {
        if (changed.isEmpty()) return present;
        return copy(present, map -> {
            map.putAll(changed);
            map.values().removeIf(Map::isEmpty);
        });
    }

    private Map<String, TopicImage> topicsWith(Collection<TopicImage> changed) {
        return changed.isEmpty() ? topics : copy(topics, map -> changed.forEach(topic -> map.put(topic.name(), topic)));
    }

    private static <K, V> Map<K, V> copy(Map<K, V> map, Consumer<Map<K, V>> change) {
        Map<K, V> copy = new HashMap<>(map);
        change.accept(copy);
        return Collections.unmodifiableMap(copy);
    }
}
