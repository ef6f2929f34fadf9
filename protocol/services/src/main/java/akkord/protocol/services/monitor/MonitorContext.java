package akkord.protocol.services.monitor;

import akkord.protocol.group.GroupListing;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.FolderUsage;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartitions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The node's services for the monitor.
 *
 * @param disks the node's folders without their replicas
 * @param groupsHere the groups that this node coordinates
 * @param groupVersion see {@link akkord.protocol.group.GroupAccess#storedVersion}
 * @param peers the same service on another node
 * @param thread runs one task at a time
 */
public record MonitorContext(
        int nodeId,
        String version,
        LocalPartitions partitions,
        MetadataCache metadata,
        ToIntFunction<TopicImage> minInSync,
        Supplier<List<FolderUsage>> disks,
        BooleanSupplier isLowOnMemory,
        Supplier<CompletionStage<List<GroupListing>>> groupsHere,
        Function<DescribeGroupRequest, CompletionStage<DescribeGroupResponse>> describeGroup,
        ToLongFunction<String> groupVersion,
        Function<NodeImage, Monitor> peers,
        Executor thread,
        MonitorSettings settings) {

    /** The answer of another node; none if it is down, late, or of a version without this service. */
    <A> CompletableFuture<Optional<A>> ask(@Nullable NodeImage node, Function<Monitor, CompletionStage<A>> question) {
        if (node == null || !node.status().serves()) return CompletableFuture.completedFuture(Optional.empty());
        return inTime(() -> question.apply(peers.apply(node)));
    }

    /**
     * Returns empty on a failure or timeout. Metrics matter most when something is broken, so the other parts are still
     * reported.
     */
    <A> CompletableFuture<Optional<A>> inTime(Supplier<CompletionStage<A>> question) {
        return CompletableFuture.completedFuture(question)
                .thenCompose(Supplier::get)
                .orTimeout(settings.answerWithin().toMillis(), TimeUnit.MILLISECONDS)
                .handle((answer, failure) -> {
                    if (failure != null)
                        LoggerFactory.getLogger(MonitorContext.class)
                                .debug("a part of the metrics is missing", failure);
                    return Optional.ofNullable(answer);
                });
    }
}
