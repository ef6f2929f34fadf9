package akkord.sharding.node;

import akkord.persistence.folders.NodeLogs;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.sharding.data.DataFolder;
import akkord.sharding.data.DataFolderException;
import akkord.sharding.data.DataFolders;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the cluster's feature level, and stores it in the data folder. Thread-safe. */
final class FeaturePlane {

    private static final Logger LOG = LoggerFactory.getLogger(FeaturePlane.class);

    private final NodeLogs logs;
    private boolean writesAhead;
    private int level = FeatureLevel.FIRST;

    /** Null until it is certain that the folder belongs to this cluster. */
    private @Nullable DataFolder folder;

    FeaturePlane(NodeLogs logs) {
        this.logs = logs;
    }

    synchronized void registered(DataFolders data, MetadataImage image) {
        folder = data.own();
        imageChanged(image);
        if (level < FeatureLevel.NEWEST)
            LOG.warn(
                    "the cluster is at feature level {} of {}, so that nodes can go back to their former version: once all run this one, end the upgrade with `akkord cluster upgrade`",
                    level,
                    FeatureLevel.NEWEST);
    }

    synchronized void imageChanged(MetadataImage image) {
        if (folder == null) return;
        level = Math.max(level, image.featureLevel());
        try {
            folder.needs(level);
            // Only now: a release that would not replay the write-ahead log refuses the folder from here on.
            if (!writesAhead && Feature.WRITE_AHEAD_LOG.isAllowedAt(level)) {
                writesAhead = true;
                logs.enableWriteAheadLogs();
            }
        } catch (IOException unreadable) {
            LOG.warn("a data folder has no write-ahead log, so its flushes take longer: {}", unreadable.toString());
        } catch (DataFolderException unwritable) {
            LOG.warn("the feature level is not noted yet: {}", unwritable.getMessage());
        }
    }
}
