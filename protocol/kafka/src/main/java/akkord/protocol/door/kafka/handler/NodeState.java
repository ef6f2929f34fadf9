package akkord.protocol.door.kafka.handler;

import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.transaction.TransactionAccess;

/** What every kind of request may know of the node it came to. */
public interface NodeState {

    int nodeId();

    /** The replicas of this node. */
    LocalPartitions partitions();

    /** What this node knows of the cluster. */
    MetadataCache metadata();

    /** The coordinators of transactional ids. */
    default TransactionAccess transactions() {
        return TransactionAccess.NONE;
    }
}
