package akkord.protocol.door.kafka.fetch;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.handler.NodeState;

/** What reading needs of its node. */
public interface FetchContext extends NodeState {

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();
}
