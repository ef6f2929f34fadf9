package akkord.protocol.door.kafka.follower;

import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the idle followers of a session that are not in sync, though they have everything. Their leaders have forgotten them when the
 * controller said that their node was away, and hear nothing of them that would tell otherwise. Event loop of the session.
 */
final class MissedFollowers {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final int node;
    private long lookedNanos = System.nanoTime();
    /** In which none was missing. */
    private @Nullable MetadataImage complete;

    /** @param node whose followers they are */
    MissedFollowers(int node) {
        this.node = node;
    }

    /** Costs something only after the metadata have changed, and as long as one is missing. */
    @SuppressWarnings("ReferenceEquality") // an image that was looked at, not an equal one
    List<ReplicaTarget> find(Collection<ReplicaTarget> all, MetadataImage image, long nowNanos) {
        if (image == complete || nowNanos - lookedNanos < INTERVAL_NANOS) return List.of();
        lookedNanos = nowNanos;
        // the controller would refuse them again
        NodeImage follower = image.nodes().get(node);
        if (follower == null || follower.status() != NodeStatus.UP) return List.of();
        List<ReplicaTarget> missed = all.stream()
                .filter(target -> target.isWatched() && !isInSync(target.key(), image))
                .toList();
        if (missed.isEmpty()) complete = image;
        return missed;
    }

    private boolean isInSync(PartitionKey key, MetadataImage image) {
        Optional<TopicImage> topic = key.topic().isEmpty() ? image.topic(key.id()) : image.topic(key.topic());
        return topic.filter(known -> key.partition() < known.partitions().size())
                .map(known ->
                        known.partitions().get(key.partition()).inSyncReplicas().contains(node))
                .orElse(true);
    }
}
