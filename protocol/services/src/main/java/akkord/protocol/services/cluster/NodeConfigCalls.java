package akkord.protocol.services.cluster;

import akkord.protocol.config.BrokerConfigSchema;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.ConfigKey;
import akkord.protocol.config.ConfigType;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerCommand.AlterConfigs;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.controller.ControllerCommand.TopicResult;
import akkord.protocol.controller.ControllerCommand.TopicResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AlterNodeConfigRequest;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.ConfigEntry;
import akkord.protocol.grpc.v1.DescribeNodeConfigRequest;
import akkord.protocol.grpc.v1.NodeConfig;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.common.GrpcStatuses;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Describes and changes a node's settings. Only that node knows its file, so calls about another node are forwarded to it. */
public final class NodeConfigCalls {

    /** How long this node's image may be behind the controller. */
    private static final Duration SHOWN_WITHIN = Duration.ofSeconds(15);

    private static final Duration PEER_WITHIN = SHOWN_WITHIN.plusSeconds(5);

    private final ClusterContext context;
    private final BrokerSettings file;
    private final Function<NodeImage, Cluster> peers;

    /** @param file the settings that this node was started with */
    public NodeConfigCalls(ClusterContext context, BrokerSettings file, Function<NodeImage, Cluster> peers) {
        this.context = context;
        this.file = file;
        this.peers = peers;
    }

    CompletionStage<NodeConfig> describe(DescribeNodeConfigRequest in) {
        if (!in.hasNode() || in.getNode() == context.nodeId())
            return CompletableFuture.completedFuture(config(context.metadata().image()));
        NodeImage node = otherNode(in.getNode(), in.getOnlyHere());
        return forward(
                node,
                peer -> peer.describeConfig(in.toBuilder().setOnlyHere(true).build()));
    }

    CompletionStage<NodeConfig> alter(AlterNodeConfigRequest in) {
        if (in.hasNode() && in.getNode() != context.nodeId()) {
            NodeImage node = otherNode(in.getNode(), in.getOnlyHere());
            return forward(
                    node,
                    peer -> peer.alterConfig(in.toBuilder().setOnlyHere(true).build()));
        }
        List<ConfigOp> ops = new ArrayList<>();
        in.getSetMap().forEach((name, value) -> ops.add(new ConfigOp(name, ConfigOp.Kind.SET, value)));
        in.getRemoveList().forEach(name -> ops.add(new ConfigOp(name, ConfigOp.Kind.DELETE, null)));
        ConfigChange change =
                new ConfigChange(null, in.getAllNodes() ? LiveSettings.ALL_NODES : context.nodeId(), false, ops);
        return context.controller()
                .<TopicResults>ask(replyTo -> new AlterConfigs(List.of(change), false, replyTo))
                .thenCompose(results -> {
                    TopicResult result = results.results().get(0);
                    if (result.why() != null) throw new RefusedException(result.why());
                    return context.metadata().await(image -> image.version() >= result.version(), SHOWN_WITHIN);
                })
                .thenApply(this::config);
    }

    private NodeImage otherNode(int id, boolean onlyHere) {
        NodeImage node = context.metadata().image().nodes().get(id);
        if (node == null)
            throw new RefusedException(ErrorCode.BROKER_ID_NOT_REGISTERED, "no node " + id + " is registered");
        if (onlyHere)
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST, "this is node " + context.nodeId() + ", not node " + id);
        return node;
    }

    private CompletionStage<NodeConfig> forward(NodeImage node, Function<Cluster, CompletionStage<NodeConfig>> call) {
        return call.apply(peers.apply(node))
                .toCompletableFuture()
                .orTimeout(PEER_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    Status status = GrpcStatuses.of(failure);
                    String why = status.getCode() == Status.Code.UNAVAILABLE
                            ? "node " + node.id() + " does not answer"
                            : status.getDescription();
                    throw status.withDescription(why).asRuntimeException();
                });
    }

    private NodeConfig config(MetadataImage image) {
        Map<String, String> ofNode = image.nodeConfig().getOrDefault(context.nodeId(), Map.of());
        Map<String, String> ofCluster = image.nodeConfig().getOrDefault(LiveSettings.ALL_NODES, Map.of());
        Stream<ConfigKey> ofListeners =
                file.prefixedNames().stream().flatMap(name -> BrokerConfigSchema.key(name).stream());
        return NodeConfig.newBuilder()
                .setNode(context.nodeId())
                .addAllConfig(Stream.concat(BrokerConfigSchema.keys().stream(), ofListeners)
                        .map(key -> entry(key, ofNode, ofCluster))
                        .toList())
                .build();
    }

    private ConfigEntry entry(ConfigKey key, Map<String, String> ofNode, Map<String, String> ofCluster) {
        String name = key.name();
        String value = ofNode.getOrDefault(name, ofCluster.getOrDefault(name, file.text(name)));
        boolean isSensitive = key.type() == ConfigType.PASSWORD;
        return ConfigEntry.newBuilder()
                .setName(name)
                .setValue(value == null || isSensitive ? "" : value)
                .setSource(source(name, ofNode, ofCluster))
                .setDocumentation(key.documentation() + (key.effective() ? "" : " It has no effect in Akkord yet."))
                .setReadOnly(!key.dynamic())
                .setSensitive(isSensitive)
                .build();
    }

    private String source(String name, Map<String, String> ofNode, Map<String, String> ofCluster) {
        if (ofNode.containsKey(name)) return "node";
        if (ofCluster.containsKey(name)) return "cluster";
        return file.isSet(name) ? "file" : "default";
    }
}
