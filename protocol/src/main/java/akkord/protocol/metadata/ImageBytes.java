package akkord.protocol.metadata;

import akkord.protocol.config.RoutingSettings;
import java.util.Map;

/** Estimates the serialized size of parts of the image. Overestimates, so that a limit checked with it really holds. */
public final class ImageBytes {

    private ImageBytes() {}

    public static long of(TopicImage topic) {
        long bytes = 120
                + topic.name().length()
                + of(topic.config())
                + 50L * topic.expansions().size()
                + (topic.tableChanges() == null ? 0 : 50);
        for (TopicImage.RoutingChange change : topic.routingChanges()) {
            RoutingSettings before = change.before();
            bytes += 60
                    + (before == null
                            ? 0
                            : 3L * (before.by().length() + before.values().length()));
        }
        MirroredTopic mirror = topic.mirror();
        if (mirror != null)
            bytes += 400
                    + 50L
                            * (mirror.stopped().size()
                                    + mirror.discarding().size()
                                    + mirror.unconfirmed().size()
                                    + mirror.unaudited().size());
        for (PartitionImage partition : topic.partitions()) bytes += of(partition);
        return bytes;
    }

    public static long of(PartitionImage partition) {
        int nodes = partition.replicas().size()
                + partition.inSyncReplicas().size()
                + partition.eligibleLeaderReplicas().size()
                + partition.lastKnownLeaders().size()
                + partition.addingReplicas().size()
                + partition.removingReplicas().size();
        return 40 + 5L * nodes;
    }

    /** The size of a map of settings. */
    public static long of(Map<String, String> config) {
        long bytes = 10;
        for (Map.Entry<String, String> entry : config.entrySet())
            bytes += 10 + entry.getKey().length() + 3L * entry.getValue().length();
        return bytes;
    }
}
