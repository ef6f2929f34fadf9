package akkord.persistence.tier;

import akkord.persistence.log.file.LogFiles;
import akkord.persistence.store.Content;
import akkord.persistence.store.ObjectStore;
import akkord.protocol.transaction.TransactionNumber;
import com.fasterxml.jackson.core.JacksonException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One node's report on the records that wait for their upload, stored as JSON. A restore learns from it which transactions such
 * records do not belong to.
 *
 * @param partitions those that the node leads, by {@link TierKey#catalogId}
 */
public record UploadProgress(Map<String, Partition> partitions) {

    private static final String SUFFIX = ".report";
    private static final int BYTES_MAX = 32 << 20;

    /**
     * @param catalogVersion the report counts only with the manifest of this version
     * @param seenMillis every record that was appended before this time is in the store, or is accounted for here
     * @param isUploaded whether no record waits
     * @param transactions by producer id, those with records that wait
     */
    public record Partition(
            long catalogVersion, long seenMillis, boolean isUploaded, Map<Long, Waiting> transactions) {}

    /**
     * A producer's transactions with records that wait.
     *
     * @param first the number of the first that has ended, as {@code last} is of the last; {@link TransactionNumber#NONE} if none has
     * @param isOpen whether a later one is open
     */
    public record Waiting(int first, int last, boolean isOpen) {

        boolean mayInclude(Commit commit) {
            if (!commit.isShared(first) || !commit.isShared(last) || !commit.hasSharedNumber()) return true;
            return !TransactionNumber.isAfter(first, commit.number())
                    && (isOpen || !TransactionNumber.isAfter(commit.number(), last));
        }
    }

    private static String folder(String clusterId) {
        return clusterId + "/progress/";
    }

    public void write(ObjectStore store, String clusterId, int nodeId) throws IOException {
        store.putShortLived(folder(clusterId) + nodeId + SUFFIX, Content.of(Manifest.JSON.writeValueAsBytes(this)));
    }

    /** The reports of all nodes. Without a damaged one a restore only aborts more transactions. */
    static List<UploadProgress> fetchAll(ObjectStore store, String clusterId) throws IOException {
        List<UploadProgress> all = new ArrayList<>();
        store.list(folder(clusterId), object -> {
            if (!object.endsWith(SUFFIX)) return;
            try {
                all.add(Manifest.JSON.readValue(store.get(object, 0, BYTES_MAX), UploadProgress.class));
            } catch (JacksonException malformed) {
                LogFiles.LOG.warn("{} is damaged: {}", store.nameOf(object), malformed.getOriginalMessage());
            }
        });
        return all;
    }
}
