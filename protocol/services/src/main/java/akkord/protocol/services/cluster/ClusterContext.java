package akkord.protocol.services.cluster;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.StopRisk;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.LogFolders;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The node's services for calls about the cluster and its folders.
 *
 * @param version Akkord's version
 * @param stopRisks the risks of stopping a node, by its id
 */
public record ClusterContext(
        int nodeId,
        LocalPartitions partitions,
        MetadataCache metadata,
        ControllerAccess controller,
        ClusterEvents events,
        LogFolders folders,
        String version,
        IntFunction<List<StopRisk>> stopRisks) {}
