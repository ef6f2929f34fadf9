package akkord.protocol.services.common;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends the wait of forwarded requests when the metadata shows that their node no longer leads. A node that has lost power or is
 * frozen closes no connection, and pings take many seconds to notice. All requests share one wait for the next image. Any thread.
 */
public final class LeaderWatch {

    /** A former leader that is still up gets this long to send its own response, which is more exact. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration IMAGE_WAIT_MAX = Duration.ofSeconds(10);
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMillis(100);

    private final MetadataCache metadata;
    private final LocalLeaders leaders;
    private final Executor executor;
    /** By their results, which are cheap to hash. */
    private final Map<CompletableFuture<Boolean>, Watch> watches = new ConcurrentHashMap<>();

    private final AtomicBoolean awaitingImage = new AtomicBoolean();

    private record Watch(NodeImage node, List<TopicPartition> partitions, CompletableFuture<Boolean> replaced) {}

    /** @param executor runs the checks, and the callbacks of the requests */
    public LeaderWatch(MetadataCache metadata, LocalLeaders leaders, Executor executor) {
        this.metadata = metadata;
        this.leaders = leaders;
        this.executor = executor;
    }

    /** Completes with true when the node leads none of the partitions. The caller completes it with false when its request has ended. */
    public CompletableFuture<Boolean> whenReplaced(NodeImage node, List<TopicPartition> partitions) {
        Watch watch = new Watch(node, partitions, new CompletableFuture<>());
        watches.put(watch.replaced, watch);
        watch.replaced.whenComplete((replaced, impossible) -> watches.remove(watch.replaced));
        awaitImage(metadata.image());
        check(watch);
        return watch.replaced;
    }

    /** @param checked every watch is checked against this image or a later one */
    private void awaitImage(MetadataImage checked) {
        if (awaitingImage.get() || !awaitingImage.compareAndSet(false, true)) return;
        metadata.await(image -> image.version() != checked.version(), IMAGE_WAIT_MAX)
                .whenComplete((image, failure) ->
                        (failure == null ? executor : after(PAUSE_AFTER_REFUSAL)).execute(this::checkAll));
    }

    private void checkAll() {
        awaitingImage.set(false);
        if (watches.isEmpty()) return;
        awaitImage(metadata.image());
        watches.values().forEach(this::check);
    }

    private void check(Watch watch) {
        for (TopicPartition partition : watch.partitions) if (leaders.isLedBy(watch.node, partition)) return;
        NodeImage now = metadata.image().nodes().get(watch.node.id());
        boolean isUp = now != null && now.status().serves() && now.incarnation().equals(watch.node.incarnation());
        (isUp ? after(GRACE) : executor).execute(() -> watch.replaced.complete(true));
    }

    private Executor after(Duration delay) {
        return CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, executor);
    }
}
