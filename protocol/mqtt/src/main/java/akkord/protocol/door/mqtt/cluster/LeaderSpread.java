package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays the first write to a new partition or leader until each other node knows of it, or has stopped trusting its metadata. Otherwise
 * that node's {@link ReadIndex} and subscribers would leave the partition out. Any thread.
 */
final class LeaderSpread {

    private record Spread(TopicImage topic, CompletableFuture<Void> done) {}

    private final MetadataCache metadata;
    private final Map<String, Spread> byTopic = new ConcurrentHashMap<>();

    LeaderSpread(MetadataCache metadata) {
        this.metadata = metadata;
    }

    /** Completes at once unless the topic's leaders have changed. See {@link MetadataCache#spreadOrAwaitExpiry} for the time limit. */
    @SuppressWarnings("ReferenceEquality") // each change makes a new image
    CompletableFuture<Void> await(String name) {
        TopicImage topic = metadata.image().topics().get(name);
        if (topic == null) return CompletableFuture.completedFuture(null);
        Spread last = byTopic.get(name);
        if (last != null && last.topic == topic) return last.done;
        CompletableFuture<Void> done = last != null
                        && last.topic.id().equals(topic.id())
                        && epochs(last.topic).equals(epochs(topic))
                ? last.done
                : metadata.spreadOrAwaitExpiry().toCompletableFuture();
        byTopic.put(name, new Spread(topic, done));
        return done;
    }

    private static List<Integer> epochs(TopicImage topic) {
        return topic.partitions().stream().map(PartitionImage::leaderEpoch).toList();
    }
}
