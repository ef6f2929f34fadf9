package akkord.sharding.node;

import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.sharding.data.DataFolder;
import akkord.sharding.data.DataFolderException;
import akkord.sharding.data.DataFolders;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster's feature level: stores it in the data folder, and starts the components that wait for it.
 * Thread-safe.
 */
final class FeaturePlane {

    private static final Logger LOG = LoggerFactory.getLogger(FeaturePlane.class);

    private record Waiting(Feature feature, Runnable start) {}

    private final List<Waiting> waiting = new ArrayList<>();
    private int level = FeatureLevel.FIRST;

    /** Null until it is certain that the folder belongs to this cluster. */
    private @Nullable DataFolder folder;

    synchronized void registered(DataFolders data, MetadataImage image) {
        folder = data.own();
        imageChanged(image);
        if (level < FeatureLevel.NEWEST)
            LOG.warn(
                    "the cluster is at feature level {} of {}, so that nodes can go back to their former version: once all run this one, end the upgrade with `akkord cluster upgrade`",
                    level,
                    FeatureLevel.NEWEST);
    }

    /** @param start runs now, or when the level is raised; must not block */
    synchronized void once(Feature feature, Runnable start) {
        if (feature.isAllowedAt(level)) start.run();
        else waiting.add(new Waiting(feature, start));
    }

    synchronized void imageChanged(MetadataImage image) {
        if (folder == null) return;
        level = Math.max(level, image.featureLevel());
        try {
            folder.needs(level);
        } catch (DataFolderException unwritable) {
            LOG.warn("the feature level is not noted yet: {}", unwritable.getMessage());
        }
        List<Waiting> before = List.copyOf(waiting);
        waiting.clear();
        before.forEach(each -> once(each.feature(), each.start()));
    }
}
