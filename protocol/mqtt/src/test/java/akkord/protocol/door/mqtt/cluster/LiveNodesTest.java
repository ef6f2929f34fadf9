package akkord.protocol.door.mqtt.cluster;

import static akkord.protocol.metadata.NodeStatus.DOWN;
import static akkord.protocol.metadata.NodeStatus.LEAVING;
import static akkord.protocol.metadata.NodeStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which nodes hold the shards, and which feeds the shared subscriptions. */
class LiveNodesTest implements MetadataCache {

    private final Map<Integer, NodeImage> nodes = new HashMap<>();

    @Test
    void aStoppingNodesShardsGoAtOnceToTheNodesThatKeepThemWhileItIsDown() {
        assertThat(holders(UP, UP, UP)).contains(3);

        assertThat(holders(UP, UP, LEAVING)).containsOnly(1, 2).isEqualTo(holders(UP, UP, DOWN));
    }

    @Test
    void nodesThatAllStopKeepTheirShards() {
        assertThat(holders(LEAVING, LEAVING, LEAVING)).isEqualTo(holders(UP, UP, UP));
    }

    @Test
    void oneNodeFeedsTheSharedSubscriptionsAndHandsThemOnWhenItStops() {
        assertThat(feeders(UP, UP, UP)).containsExactly(1);
        assertThat(feeders(LEAVING, UP, UP)).containsExactly(2);
        assertThat(feeders(DOWN, UP, UP)).containsExactly(2);
        assertThat(feeders(NodeStatus.UNREACHABLE, UP, UP)).containsExactly(1);
        assertThat(feeders(LEAVING, LEAVING, LEAVING)).containsExactly(1);
    }

    @Test
    void aStoppingNodeLeavesWillsToItsSuccessorsEvenBeforeItsNextSweep() {
        LiveNodes first = viewOf(1, UP, UP);
        first.reassign();

        setStatuses(LEAVING, UP);
        assertThat(Shards.SPREAD).noneMatch(first::looksAfter);

        setStatuses(LEAVING, DOWN);
        assertThat(Shards.SPREAD).anyMatch(first::looksAfter);
    }

    private List<Integer> feeders(NodeStatus... statuses) {
        return Stream.of(1, 2, 3)
                .filter(id -> viewOf(id, statuses).feedsSharedSubscriptions())
                .toList();
    }

    private void setStatuses(NodeStatus... statuses) {
        for (int id = 1; id <= statuses.length; id++)
            nodes.put(id, new NodeImage(id, "life", "127.0.0.1", 1, 2, 3, null, "test", statuses[id - 1]));
    }

    private LiveNodes viewOf(int nodeId, NodeStatus... statuses) {
        setStatuses(statuses);
        List<MqttNode> announced = nodes.values().stream()
                .map(node -> MqttNode.newBuilder()
                        .setId(node.id())
                        .setEpoch(node.epoch())
                        .build())
                .toList();
        return new LiveNodes(nodeId, this, Duration.ofHours(1), announced);
    }

    private List<Integer> holders(NodeStatus... statuses) {
        LiveNodes live = viewOf(1, statuses);
        live.reassign();
        return Shards.SPREAD.stream()
                .map(shard -> live.otherHolder(shard).map(NodeImage::id).orElse(1))
                .toList();
    }

    @Override
    public MetadataImage image() {
        return new MetadataImage(1, "cluster", 1, nodes, Map.of(), Map.of(), Map.of());
    }

    @Override
    public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
        throw new AssertionError("the holders wait for no image");
    }
}
