package akkord.protocol.metadata;

import java.util.Map;

/**
 * Estimates how many bytes parts of the image take when they are sent or stored: rather too many, so that what is kept below a
 * bound by them stays below it.
 */
public final class ImageBytes {

    private ImageBytes() {}

    public static long of(TopicImage topic) {
        long bytes = 120
                + topic.name().length()
                + of(topic.config())
                + 50L * topic.expansions().size();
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

    /** Of settings. */
    public static long of(Map<String, String> config) {
        long bytes = 10;
        for (Map.Entry<String, String> entry : config.entrySet())
            bytes += 10 + entry.getKey().length() + 3L * entry.getValue().length();
        return bytes;
    }
}
