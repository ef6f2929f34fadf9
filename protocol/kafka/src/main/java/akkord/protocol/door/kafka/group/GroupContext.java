package akkord.protocol.door.kafka.group;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.handler.NodeState;
import akkord.protocol.group.GroupAccess;

/** The node's services for group requests. */
public interface GroupContext extends NodeState {

    /** The coordinators of consumer groups, wherever they run. */
    GroupAccess groups();

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();
}
