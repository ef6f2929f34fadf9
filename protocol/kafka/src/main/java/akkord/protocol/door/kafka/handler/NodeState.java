package akkord.protocol.door.kafka.handler;

import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.transaction.TransactionAccess;

/** The node's state that all request handlers can use. */
public interface NodeState {

    int nodeId();

    /** The replicas of this node. */
    LocalPartitions partitions();

    /** This node's cache of the cluster's metadata. */
    MetadataCache metadata();

    /** The coordinators of transactional ids. */
    default TransactionAccess transactions() {
        return TransactionAccess.NONE;
    }
}
