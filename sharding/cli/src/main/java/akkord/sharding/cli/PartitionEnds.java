package akkord.sharding.cli;

import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Fetches the end offsets of a topic's partitions, which only their leaders know. */
public final class PartitionEnds {

    private final String topic;
    private final Function<ServerAddress, AkkordClient> connect;
    private final Map<Integer, List<PartitionDescription>> byLeader = new HashMap<>();
    private @Nullable ServerRefusedException unanswered;

    /** @param connect opens a connection to another node */
    public PartitionEnds(String topic, Function<ServerAddress, AkkordClient> connect) {
        this.topic = topic;
        this.connect = connect;
    }

    /**
     * Completes the descriptions from {@code client}'s node with the end offsets from the leaders.
     *
     * @throws CommandFailedException if a partition has no leader that reports its end
     */
    public List<PartitionDescription> of(AkkordClient client, List<PartitionDescription> partitions)
            throws InterruptedException {
        List<PartitionDescription> complete = asFarAsKnown(client, partitions);
        for (PartitionDescription partition : complete) {
            if (partition.hasHighWatermark()) continue;
            if (unanswered != null) throw unanswered;
            throw new CommandFailedException("Partition " + partition.getPartition() + " of topic " + topic
                    + " has no leader now that tells where it ends; try again.");
        }
        return complete;
    }

    /** Like {@link #of}, but a partition without a reachable leader is returned without its end offset. */
    public List<PartitionDescription> asFarAsKnown(AkkordClient client, List<PartitionDescription> partitions)
            throws InterruptedException {
        List<PartitionDescription> complete = new ArrayList<>(partitions.size());
        boolean all = partitions.stream().allMatch(PartitionDescription::hasHighWatermark);
        Map<Integer, NodeDescription> nodes = all ? Map.of() : nodes(client);
        for (PartitionDescription partition : partitions)
            complete.add(
                    partition.hasHighWatermark() ? partition : ofLeader(partition, nodes.get(partition.getLeader())));
        return complete;
    }

    private static Map<Integer, NodeDescription> nodes(AkkordClient client) throws InterruptedException {
        Map<Integer, NodeDescription> nodes = new HashMap<>();
        client.call(ClusterMethods.DESCRIBE, DescribeClusterRequest.getDefaultInstance())
                .getNodesList()
                .forEach(node -> nodes.put(node.getId(), node));
        return nodes;
    }

    private PartitionDescription ofLeader(PartitionDescription partition, @Nullable NodeDescription leader)
            throws InterruptedException {
        List<PartitionDescription> there = leader == null ? List.of() : describedBy(leader);
        for (PartitionDescription same : there)
            if (same.getPartition() == partition.getPartition() && same.hasHighWatermark()) return same;
        return partition;
    }

    private List<PartitionDescription> describedBy(NodeDescription leader) throws InterruptedException {
        List<PartitionDescription> known = byLeader.get(leader.getId());
        if (known != null) return known;
        DescribeTopicRequest describe =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        try (AkkordClient there = connect.apply(new ServerAddress(leader.getHost(), leader.getGrpcPort()))) {
            List<PartitionDescription> told =
                    there.call(TopicsMethods.DESCRIBE, describe).getTopic().getPartitionsList();
            byLeader.put(leader.getId(), told);
            return told;
        } catch (ServerRefusedException refused) {
            unanswered = refused;
            byLeader.put(leader.getId(), List.of());
            return List.of();
        }
    }
}
