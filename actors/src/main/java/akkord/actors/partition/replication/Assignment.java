package akkord.actors.partition.replication;

import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.PartitionCommand.Assign;
import org.jspecify.annotations.Nullable;

/** The controller's latest known decision for a replica, from the metadata or from an earlier direct response. */
public final class Assignment {

    private @Nullable Assign latest;

    /** The partition epoch of a decision that has not arrived with the metadata yet; -1 if there is none. */
    private int aheadOfMetadata = -1;

    /** Null before the first assignment. */
    @Nullable
    public Assign latest() {
        return latest;
    }

    /** {@link TopicId#ZERO} before the first assignment. */
    public TopicId topicId() {
        return latest == null ? TopicId.ZERO : latest.topicId();
    }

    public void take(Assign assign) {
        latest = assign;
    }

    /** Whether {@code assign} differs from the known assignment, is not older, and has the same topic id. */
    public boolean isNews(Assign assign) {
        Assign known = latest;
        return known == null
                || (assign.topicId().equals(known.topicId())
                        && assign.image().partitionEpoch() >= known.image().partitionEpoch()
                        && !assign.equals(known));
    }

    /**
     * Combines the controller's response with the settings from the metadata. Returns null if the result is not new.
     */
    @Nullable
    public Assign answered(PartitionImage image) {
        Assign known = latest;
        if (known == null) return null;
        Assign decided = new Assign(known.partition(), known.topicId(), image, known.config());
        if (!isNews(decided)) return null;
        aheadOfMetadata = image.partitionEpoch();
        return decided;
    }

    /**
     * Whether the metadata, with {@code assign}, has caught up with a decision known from a response. True only once.
     */
    public boolean isCaughtUpBy(Assign assign) {
        boolean caughtUp = aheadOfMetadata >= 0 && assign.image().partitionEpoch() >= aheadOfMetadata;
        if (caughtUp) aheadOfMetadata = -1;
        return caughtUp;
    }

    /**
     * The {@code min.insync.replicas} to apply. Metadata older than the known decision cannot lower it, because the
     * replicas that this decision made eligible to lead must have all committed records.
     *
     * @param before the value applied so far
     */
    public int minInSync(TopicSettings settings, int before) {
        int asked = settings.minInsyncReplicas();
        return aheadOfMetadata < 0 ? asked : Math.max(asked, before);
    }
}
