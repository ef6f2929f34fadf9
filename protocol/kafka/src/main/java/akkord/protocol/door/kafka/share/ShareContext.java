package akkord.protocol.door.kafka.share;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.handler.NodeState;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.share.ShareAccess;

/** The node's services for share group requests. */
public interface ShareContext extends NodeState {

    /** The coordinators of consumer groups, wherever they run. */
    GroupAccess groups();

    /** The keepers of share-partitions, wherever they run. */
    ShareAccess shares();

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();
}
