package akkord.protocol.door.grpc.cluster;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.LogFolders;

/** What calls about the cluster and its folders need of their node. @param version of the program */
public record ClusterContext(
        int nodeId,
        LocalPartitions partitions,
        MetadataCache metadata,
        ControllerAccess controller,
        ClusterEvents events,
        LogFolders folders,
        String version) {}
