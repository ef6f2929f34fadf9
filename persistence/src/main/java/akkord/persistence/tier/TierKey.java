package akkord.persistence.tier;

import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.domain.TopicId;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the remote part of one partition.
 *
 * @param generation see {@link akkord.protocol.metadata.TopicImage#tierGeneration}
 */
public record TierKey(String clusterId, TopicId topic, int generation, int partition) {

    private static final Pattern TOPIC_FOLDER = Pattern.compile("([\\w-]{22})\\.(\\d{1,9})");

    /** The key of partition 0 for the name of a folder below the cluster's; null if Akkord did not choose that name. */
    public static @Nullable TierKey ofTopicFolder(String clusterId, String name) {
        Matcher parts = TOPIC_FOLDER.matcher(name);
        return parts.matches()
                ? new TierKey(clusterId, TopicId.parse(parts.group(1)), Integer.parseInt(parts.group(2)), 0)
                : null;
    }

    /** The same for a {@link #catalogId}. */
    public static @Nullable TierKey ofCatalogId(String clusterId, String id) {
        return ofTopicFolder(clusterId, id.substring(0, Math.max(0, id.lastIndexOf('.'))));
    }

    public TierKey withPartition(int other) {
        return new TierKey(clusterId, topic, generation, other);
    }

    /** Identifies the partition's catalog within the cluster. */
    public String catalogId() {
        return topic + "." + generation + "." + partition;
    }

    public String topicFolder() {
        return clusterId + "/" + topic + "." + generation + "/";
    }

    String folder() {
        return topicFolder() + partition + "/";
    }

    String batches(RemoteSegment segment) {
        return batches(segment.baseOffset(), segment.id());
    }

    String batches(long baseOffset, long id) {
        return stem(baseOffset, id) + ".log";
    }

    String index(RemoteSegment segment) {
        return index(segment.baseOffset(), segment.id());
    }

    String index(long baseOffset, long id) {
        return stem(baseOffset, id) + ".index";
    }

    private String stem(long baseOffset, long id) {
        return folder() + String.format(Locale.ROOT, "%020d-%016x", baseOffset, id);
    }

    String manifest(long version) {
        return folder() + String.format(Locale.ROOT, "manifest-%020d.json", version);
    }
}
