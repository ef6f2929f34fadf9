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
 * Finds a session's idle followers that are caught up but not in the in-sync replicas. Their leaders dropped them when
 * the controller reported their node as down, and an idle follower sends nothing that would bring it back. Runs on the
 * session's event loop.
 */
final class MissedFollowers {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final int node;
    private long lookedNanos = System.nanoTime();
    /** The last image in which no follower was missing. */
    private @Nullable MetadataImage complete;

    /** @param node the followers' node */
    MissedFollowers(int node) {
        this.node = node;
    }

    /** Scans only after a metadata change, and then for as long as a follower is missing. */
    @SuppressWarnings("ReferenceEquality") // the same image instance, not an equal one
    List<ReplicaTarget> find(Collection<ReplicaTarget> all, MetadataImage image, long nowNanos) {
        if (image == complete || nowNanos - lookedNanos < INTERVAL_NANOS) return List.of();
        lookedNanos = nowNanos;
        // The controller would not add a node that is not up to the in-sync replicas.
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
