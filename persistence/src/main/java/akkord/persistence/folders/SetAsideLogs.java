package akkord.persistence.folders;

import akkord.persistence.log.LogEnvironment;
import akkord.persistence.log.removal.DamagedLogs;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The damaged logs that wait in any of a node's folders while their replicas are copied again. The new copy may be in another
 * folder than the damaged log, and may get damaged too. Any thread.
 */
final class SetAsideLogs {

    private final FolderIndex index;

    SetAsideLogs(FolderIndex index) {
        this.index = index;
    }

    /** See {@link DamagedLogs#setAside}. A log on a lost disk is only forgotten. */
    long setAside(TopicPartition partition, TopicId topicId) throws IOException {
        if (index.forgetLost(partition, topicId)) return 0;
        LogEnvironment logs = index.of(partition, topicId, 0).logs();
        long bytes = logs.damagedLogs().setAside(partition, topicId);
        logs.forget(partition);
        return bytes;
    }

    boolean contains(TopicPartition partition, TopicId topicId) {
        return find(partition, topicId) != null;
    }

    /** {@link DamagedLogs#drop} in every folder. */
    long drop(TopicPartition partition, TopicId topicId) throws IOException {
        DamagedLogs there = find(partition, topicId);
        return there == null ? 0 : there.drop(partition, topicId) + drop(partition, topicId);
    }

    /** See {@link DamagedLogs#keep}. */
    Path keep(TopicPartition partition, TopicId topicId) throws IOException {
        DamagedLogs there = find(partition, topicId);
        if (there == null) throw new IOException("nothing of " + partition + " is set aside");
        return there.keep(partition, topicId);
    }

    private @Nullable DamagedLogs find(TopicPartition partition, TopicId topicId) {
        for (Volume folder : index.all()) {
            LogEnvironment logs = folder.logsIfOpened();
            if (logs != null && logs.damagedLogs().isSetAside(partition, topicId)) return logs.damagedLogs();
        }
        return null;
    }
}
