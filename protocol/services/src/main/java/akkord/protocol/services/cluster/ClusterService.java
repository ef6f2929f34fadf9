package akkord.protocol.services.cluster;

import akka.Done;
import akka.NotUsed;
import akka.pattern.StatusReply;
import akka.stream.javadsl.Source;
import akkord.protocol.controller.ControllerCommand.UnregisterNode;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AlterNodeConfigRequest;
import akkord.protocol.grpc.v1.CanStopRequest;
import akkord.protocol.grpc.v1.CanStopResponse;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeClusterResponse;
import akkord.protocol.grpc.v1.DescribeFoldersRequest;
import akkord.protocol.grpc.v1.DescribeFoldersResponse;
import akkord.protocol.grpc.v1.DescribeNodeConfigRequest;
import akkord.protocol.grpc.v1.MoveReplicaRequest;
import akkord.protocol.grpc.v1.MoveReplicaResponse;
import akkord.protocol.grpc.v1.NodeConfig;
import akkord.protocol.grpc.v1.NodeDescription;
import akkord.protocol.grpc.v1.RemoveNodeRequest;
import akkord.protocol.grpc.v1.RemoveNodeResponse;
import akkord.protocol.grpc.v1.WatchClusterRequest;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.ReplicaGoals;
import akkord.protocol.metadata.StopRisk;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionView;
import io.grpc.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The calls about the cluster as a whole, answered from what this node knows. */
public final class ClusterService implements Cluster {

    /** How long this node may be behind the controller. */
    private static final Duration SHOWN_WITHIN = Duration.ofSeconds(15);

    private static final int STOP_REASONS_MAX = 100;

    private final ClusterContext context;
    private final FolderCalls folders;
    private final NodeConfigCalls configs;

    public ClusterService(ClusterContext context, NodeConfigCalls configs) {
        this.configs = configs;
        this.context = context;
        this.folders = new FolderCalls(context);
    }

    @Override
    public CompletionStage<DescribeClusterResponse> describe(DescribeClusterRequest in) {
        MetadataImage image = context.metadata().image();
        List<PartitionImage> partitions = image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder()
                .setClusterId(image.clusterId())
                .setControllerNode(image.controllerNode())
                .setTopics(image.topics().size())
                .setPartitions(partitions.size())
                .setOfflinePartitions((int) image.topics().values().stream()
                        .mapToLong(this::offlinePartitions)
                        .sum())
                .setVersion(context.version());
        List<String> unreplicated = ReplicaGoals.unreplicated(image);
        response.setUnreplicatedTopics(unreplicated.size())
                .addAllUnreplicatedTopicNames(unreplicated.stream().limit(10).toList());
        image.nodes().values().stream()
                .sorted(Comparator.comparingInt(NodeImage::id))
                .forEach(node -> response.addNodes(node(node, partitions)));
        return CompletableFuture.completedFuture(response.build());
    }

    @Override
    public Source<ClusterEvent, NotUsed> watch(WatchClusterRequest in) {
        int last = in.getLast() < 0 ? Integer.MAX_VALUE : in.getLast();
        return context.events().watch(last).map(event -> ClusterEvent.newBuilder()
                .setTimestampMs(event.timestampMillis())
                .setNode(event.node())
                .setKind(event.kind())
                .setMessage(event.message())
                .putAllDetails(event.details())
                .build());
    }

    @Override
    public CompletionStage<RemoveNodeResponse> removeNode(RemoveNodeRequest in) {
        return context.controller()
                .<StatusReply<Done>>ask(replyTo -> new UnregisterNode(in.getId(), replyTo))
                .thenCompose(reply -> reply.isError()
                        ? CompletableFuture.failedFuture(new RefusedException(
                                ErrorCode.POLICY_VIOLATION,
                                String.valueOf(reply.getError().getMessage())))
                        : context.metadata().await(image -> !image.nodes().containsKey(in.getId()), SHOWN_WITHIN))
                .thenApply(shown -> RemoveNodeResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<DescribeFoldersResponse> describeFolders(DescribeFoldersRequest in) {
        return CompletableFuture.completedFuture(folders.describe());
    }

    @Override
    public CompletionStage<MoveReplicaResponse> moveReplica(MoveReplicaRequest in) {
        folders.move(in);
        return CompletableFuture.completedFuture(MoveReplicaResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<NodeConfig> describeConfig(DescribeNodeConfigRequest in) {
        return configs.describe(in);
    }

    @Override
    public CompletionStage<NodeConfig> alterConfig(AlterNodeConfigRequest in) {
        return configs.alter(in);
    }

    @Override
    public CompletionStage<CanStopResponse> canStop(CanStopRequest in) {
        if (!context.metadata().image().nodes().containsKey(in.getId()))
            return CompletableFuture.failedFuture(Status.NOT_FOUND
                    .withDescription("the cluster has no node " + in.getId())
                    .asRuntimeException());
        List<StopRisk> risks = context.stopRisks().apply(in.getId()).stream()
                .filter(risk -> risk.isTransient() || !in.getIgnoreLowReplication())
                .toList();
        return CompletableFuture.completedFuture(CanStopResponse.newBuilder()
                .setCanStop(risks.isEmpty())
                .addAllReasons(risks.stream()
                        .limit(STOP_REASONS_MAX)
                        .map(StopRisk::reason)
                        .toList())
                .setMoreReasons(Math.max(0, risks.size() - STOP_REASONS_MAX))
                .setTransient(risks.stream().anyMatch(StopRisk::isTransient))
                .build());
    }

    private long offlinePartitions(TopicImage topic) {
        long offline = 0;
        for (int number = 0; number < topic.partitions().size(); number++) if (isOffline(topic, number)) offline++;
        return offline;
    }

    private boolean isOffline(TopicImage topic, int number) {
        int leader = topic.partitions().get(number).leader();
        if (leader != context.nodeId()) return leader == PartitionImage.NO_LEADER;
        TopicPartition partition = new TopicPartition(topic.name(), number);
        LocalPartition local =
                context.partitions().contains(partition) ? context.partitions().find(partition) : null;
        return local == null || local.view().role() != PartitionView.Role.LEADER;
    }

    private static NodeDescription node(NodeImage node, List<PartitionImage> partitions) {
        return NodeDescription.newBuilder()
                .setId(node.id())
                .setHost(node.host())
                .setKafkaPort(node.kafkaPort())
                .setGrpcPort(node.grpcPort())
                .setClusterPort(node.clusterPort())
                .setRack(node.rack() == null ? "" : node.rack())
                .setStatus(node.status().name().toLowerCase(Locale.ROOT))
                .setVersion(node.version())
                .setLeaders((int) partitions.stream()
                        .filter(partition -> partition.leader() == node.id())
                        .count())
                .setReplicas((int) partitions.stream()
                        .filter(partition -> partition.replicas().contains(node.id()))
                        .count())
                .build();
    }
}
