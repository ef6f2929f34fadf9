package akkord.sharding.cli.backup;

import akkord.protocol.grpc.v1.BackupContents;
import akkord.protocol.grpc.v1.BackupTopic;
import akkord.protocol.grpc.v1.StoredTopic;
import akkord.sharding.backup.StateKind;
import akkord.sharding.backup.cluster.TopicSelection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses between a tiered topic in the store and the snapshot's topic of the same name. */
final class SnapshotOverlap {

    private SnapshotOverlap() {}

    /** Drops the topics that were deleted and created again after the snapshot. Their groups' offsets would skip the new records. */
    static BackupContents withoutRecreated(BackupContents snapshot, List<StoredTopic> tiered) {
        return TopicSelection.withTopics(
                snapshot,
                snapshot.getTopicsList().stream()
                        .filter(topic -> !StateKind.isPlain(topic)
                                || tiered.stream()
                                        .noneMatch(stored -> stored.getName().equals(topic.getName())
                                                && !hasSameId(stored, topic)
                                                && stored.getCompleteUntilMs() >= snapshot.getTakenMs()))
                        .toList());
    }

    /**
     * Whether the snapshot's topic counts instead: it is a queue, has replaced the tiered one, or has later records.
     *
     * @param snapshot a result of {@link #withoutRecreated}
     */
    static boolean isSuperseded(StoredTopic tiered, @Nullable BackupContents snapshot) {
        if (snapshot == null) return false;
        for (BackupTopic topic : snapshot.getTopicsList()) {
            if (!topic.getName().equals(tiered.getName())) continue;
            if (!hasSameId(tiered, topic)) return true;
            boolean hasRecords = !topic.getKeptElsewhere() && topic.getLeftOut().isEmpty();
            return hasRecords && (!StateKind.isPlain(topic) || snapshot.getTakenMs() > tiered.getCompleteUntilMs());
        }
        return false;
    }

    /** The folder of a tiered topic is {@code CLUSTER/TOPIC-ID.GENERATION/}. */
    private static boolean hasSameId(StoredTopic tiered, BackupTopic topic) {
        return tiered.getFolder().contains("/" + topic.getId() + ".");
    }
}
