package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.EventLoops;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.client.TopicCalls.Bounds;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.time.Stages;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the {@link ReadIndex} to the node's metadata, its routes and the partitions' leaders. Any thread. */
record ClusterView(
        MetadataCache metadata,
        StateStore state,
        SharedReader reader,
        TopicCalls leaders,
        MqttSettings settings,
        Executor executor)
        implements ReadIndex.Source {

    /** A sync does not end while its partition has no leader. The next attempt leaves that partition out. */
    private static final long SYNC_MILLIS_MAX = 2000;

    @Override
    public boolean isMetadataConfirmed() {
        return metadata.isConfirmed();
    }

    @Override
    public @Nullable TopicImage topic(String name) {
        Routes routes = routes();
        boolean isRead = routes.isRouted(name)
                || name.equals(MqttTopics.STATE)
                || routes.wasRoutedAfter(
                        name,
                        System.currentTimeMillis() - settings.backlogRetention().toMillis());
        return isRead ? metadata.image().topics().get(name) : null;
    }

    @Override
    public Routes routes() {
        return state.routes();
    }

    @Override
    public long routesEnd() {
        return state.endOffset();
    }

    @Override
    public CompletionStage<Void> syncRoutes() {
        return state.sync().toCompletableFuture().copy().orTimeout(SYNC_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    @Override
    public @Nullable EpochOffset localEnd(TopicPartition partition) {
        return reader.localEnd(partition);
    }

    @Override
    public CompletionStage<Map<TopicPartition, Bounds>> askLeaders(Collection<TopicPartition> partitions) {
        return leaders.boundsWithEpochEnds(partitions);
    }

    @Override
    public void afterTask(Runnable action) {
        EventLoops.hereOr(executor).execute(action);
    }

    @Override
    public CompletionStage<Void> retry(Supplier<CompletionStage<Boolean>> attempt) {
        return Stages.<Boolean>retry(
                        () -> CompletableFuture.completedFuture(attempt).thenCompose(Supplier::get),
                        (isDone, failure) -> failure != null || !isDone,
                        settings.retryAfter(),
                        settings.stateTimeout(),
                        executor)
                .toCompletableFuture()
                .orTimeout(settings.stateTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .handle((isDone, failure) -> {
                    if (failure == null && isDone) return null;
                    throw new RefusedException(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "this node is cut off, or cannot reach the leader of a partition that may have an older message; publish again");
                });
    }
}
