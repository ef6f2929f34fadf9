package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.door.mqtt.state.Nodes;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.time.SteadyTime;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Judges nodes by the cluster's metadata. Each node that serves MQTT announces itself in the state topic, and the live one with the
 * lowest id is the deputy. Any thread.
 */
public final class LiveNodes implements Nodes {

    private final int nodeId;
    private final MetadataCache metadata;
    private final long timeoutMillis;
    private final Collection<MqttNode> announced;

    /** By node id: since when the node has not been serving. */
    private final Map<Integer, Long> absentSince = new ConcurrentHashMap<>();

    /** By shard. Empty while no node serves. */
    private volatile Map<Integer, Integer> holders = Map.of();

    private volatile MqttNode self = MqttNode.getDefaultInstance();

    /** @param announced a live view */
    LiveNodes(int nodeId, MetadataCache metadata, Duration timeout, Collection<MqttNode> announced) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.timeoutMillis = timeout.toMillis();
        this.announced = announced;
    }

    @Override
    public MqttNode self() {
        NodeImage own = metadata.image().nodes().get(nodeId);
        MqttNode known = self;
        if (own == null || (known.getId() == nodeId && known.getEpoch() == own.epoch())) return known;
        known = MqttNode.newBuilder().setId(nodeId).setEpoch(own.epoch()).build();
        self = known;
        return known;
    }

    /** Without the timeout of {@link #isAlive}. */
    public boolean isServing(MqttNode node) {
        NodeImage image = metadata.image().nodes().get(node.getId());
        if (image == null || image.epoch() != node.getEpoch()) return image != null && image.epoch() < node.getEpoch();
        return node.getId() == nodeId || image.status().serves();
    }

    /** A node is dead once it has restarted, or has not been serving for the timeout. */
    @Override
    public boolean isAlive(MqttNode node) {
        NodeImage image = metadata.image().nodes().get(node.getId());
        if (image != null && image.epoch() > node.getEpoch()) return false;
        if (isServing(node)) return true;
        long now = SteadyTime.millis();
        return now - absentSince.computeIfAbsent(node.getId(), first -> now) < timeoutMillis;
    }

    @Override
    public boolean looksAfter(int shard) {
        return holds(shard) && !isHandingOver();
    }

    /** Whether the other nodes send this one their queries for the shard. */
    boolean holds(int shard) {
        return holders.getOrDefault(shard, nodeId) == nodeId;
    }

    boolean anyServes() {
        return !holders.isEmpty();
    }

    Optional<NodeImage> otherHolder(int shard) {
        return Optional.ofNullable(holders.get(shard))
                .filter(id -> id != nodeId)
                .map(metadata.image().nodes()::get);
    }

    /** Divides the shards among the nodes that serve now. Returns this node's, with those that it gets once it has announced itself. */
    Set<Integer> reassign() {
        Set<Integer> all = new HashSet<>();
        Set<Integer> serving = new HashSet<>();
        Set<Integer> leaving = new HashSet<>();
        for (MqttNode node : announced) {
            NodeImage image = metadata.image().nodes().get(node.getId());
            if (image != null) all.add(node.getId());
            if (image != null && image.status().serves() && isServing(node)) serving.add(node.getId());
            if (image != null && image.status() == NodeStatus.LEAVING) leaving.add(node.getId());
        }
        // A stopping node drops its shards several seconds before it is down.
        if (!leaving.containsAll(serving)) serving.removeAll(leaving);
        holders = Shards.holders(all, serving);
        all.add(nodeId);
        serving.add(nodeId);
        Map<Integer, Integer> planned = Shards.holders(all, serving);
        return Shards.SPREAD.stream()
                .filter(shard -> planned.getOrDefault(shard, nodeId) == nodeId)
                .collect(Collectors.toSet());
    }

    private boolean isDeputy() {
        for (MqttNode node : announced) if (node.getId() < nodeId && isAlive(node)) return false;
        return true;
    }

    /** As {@link #isDeputy}, but a stopping node hands this job on at once. Two nodes that both do it for a moment only repeat messages. */
    boolean feedsSharedSubscriptions() {
        if (isLeavingOrDown(nodeId)) return !isHandingOver() && isDeputy();
        for (MqttNode node : announced)
            if (node.getId() < nodeId && isAlive(node) && !isLeavingOrDown(node.getId())) return false;
        return true;
    }

    /** Whether this node stops while another stays. That one may publish this node's wills before the next {@link #reassign} here. */
    private boolean isHandingOver() {
        return isLeavingOrDown(nodeId)
                && announced.stream().anyMatch(node -> isServing(node) && !isLeavingOrDown(node.getId()));
    }

    private boolean isLeavingOrDown(int id) {
        NodeImage image = metadata.image().nodes().get(id);
        return image != null && (image.status() == NodeStatus.LEAVING || image.status() == NodeStatus.DOWN);
    }

    void forgetReturnedNodes() {
        absentSince.keySet().removeIf(id -> {
            NodeImage image = metadata.image().nodes().get(id);
            return image != null && image.status().serves();
        });
    }
}
