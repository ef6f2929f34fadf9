package akkord.actors.tier;

import akkord.persistence.store.ObjectStore;
import akkord.persistence.tier.TierSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LogFolders;
import java.nio.file.Path;
import java.time.Clock;

/**
 * The settings and services of a node that tiering uses.
 *
 * @param cacheFolder for chunks of remote segments; emptied before its first use
 */
public record TierContext(
        int nodeId,
        ObjectStore store,
        TierSettings settings,
        Path cacheFolder,
        LiveSettings brokerSettings,
        MetadataCache metadata,
        ControllerAccess controller,
        Catalogs catalogs,
        LogFolders folders,
        ClusterEvents events,
        Clock clock) {}
