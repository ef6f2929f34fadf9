package akkord.protocol.door.kafka.cluster;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.door.kafka.handler.NodeState;
import akkord.protocol.partition.LogFolders;

/** What requests about the cluster and its nodes need of their node. */
public interface ClusterContext extends NodeState {

    ControllerAccess controller();

    /** Where the logs are. */
    LogFolders logFolders();

    /** Who votes on the cluster's decisions, if this node knows. */
    default JournalQuorum quorum() {
        return JournalQuorum.UNKNOWN;
    }
}
