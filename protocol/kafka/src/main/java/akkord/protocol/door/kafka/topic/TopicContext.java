package akkord.protocol.door.kafka.topic;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.door.kafka.handler.NodeState;

/** The node's services for topic requests. */
public interface TopicContext extends NodeState {

    ControllerAccess controller();

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();
}
