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
 * What calls about the cluster and its folders need of their node.
 *
 * @param version of the program
 * @param stopRisks by a node's id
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
