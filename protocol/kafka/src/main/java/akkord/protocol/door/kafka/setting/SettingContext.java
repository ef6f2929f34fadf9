package akkord.protocol.door.kafka.setting;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.door.kafka.handler.NodeLoggers;
import akkord.protocol.door.kafka.handler.NodeState;
import akkord.protocol.partition.LogFolders;
import java.util.List;

/** The node's services for configuration requests. */
public interface SettingContext extends NodeState {

    ControllerAccess controller();

    /** This node's settings from its file; dynamic ones are in the metadata. */
    BrokerSettings settings();

    /** Whether this node has the role {@code controller}. */
    default boolean hasControllerRole() {
        return true;
    }

    /** The addresses that the listeners are actually bound to; empty if unknown. */
    default List<ListenerAddress> boundListeners() {
        return List.of();
    }

    /** Where the logs are. */
    LogFolders logFolders();

    /** This node's loggers, for tools that list and set log levels. */
    default NodeLoggers loggers() {
        return NodeLoggers.NONE;
    }
}
