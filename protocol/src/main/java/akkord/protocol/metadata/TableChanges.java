package akkord.protocol.metadata;

import akkord.protocol.config.IcebergTopics;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the changes of a topic's settings after which compaction may have passed its Iceberg table. The table's writer compares counts
 * and not values, because a setting can be changed and changed back between two of its steps.
 *
 * @param pauses how often the table was switched off, or the cleanup policy was changed
 * @param waits how often the time was changed for which a tombstone waits for the table
 */
public record TableChanges(int pauses, int waits) {

    /** Returns the counts after a change of the settings. Null stands for no counted change. */
    static @Nullable TableChanges after(
            @Nullable TableChanges counts, Map<String, String> before, Map<String, String> after) {
        if (!IcebergTopics.isEnabled(before)) return counts;
        TableChanges old = counts == null ? new TableChanges(0, 0) : counts;
        if (!IcebergTopics.isEnabled(after) || differs("cleanup.policy", before, after))
            return new TableChanges(old.pauses + 1, old.waits);
        if (differs(IcebergTopics.LOG_WAIT, before, after) || differs("delete.retention.ms", before, after))
            return new TableChanges(old.pauses, old.waits + 1);
        return counts;
    }

    /** Returns the number of changes that matter to the topic's table. Only a table of latest values needs tombstones. */
    public static int count(TopicImage topic, boolean hasLatestValues) {
        TableChanges counts = topic.tableChanges();
        return counts == null ? 0 : counts.pauses + (hasLatestValues ? counts.waits : 0);
    }

    private static boolean differs(String name, Map<String, String> one, Map<String, String> other) {
        return !Objects.equals(one.get(name), other.get(name));
    }
}
