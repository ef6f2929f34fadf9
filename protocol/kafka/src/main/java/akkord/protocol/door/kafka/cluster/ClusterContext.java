package akkord.protocol.door.kafka.cluster;

import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.door.kafka.handler.NodeState;
import akkord.protocol.partition.LogFolders;

/** The node's services for requests about the cluster and its nodes. */
public interface ClusterContext extends NodeState {

    ControllerAccess controller();

    /** Where the logs are. */
    LogFolders logFolders();

    /** This node's view of the journal's quorum. */
    default JournalQuorum quorum() {
        return JournalQuorum.UNKNOWN;
    }
}
