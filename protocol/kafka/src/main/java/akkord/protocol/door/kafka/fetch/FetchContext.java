package akkord.protocol.door.kafka.fetch;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.handler.NodeState;

/** The node's services for fetch requests. */
public interface FetchContext extends NodeState {

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();
}
