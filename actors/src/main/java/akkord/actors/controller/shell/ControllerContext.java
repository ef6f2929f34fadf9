package akkord.actors.controller.shell;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.event.ClusterEvents;

/**
 * The controller's dependencies on its node. Its limits come from the system's configuration, under {@code
 * akkord.controller}.
 */
public record ControllerContext(int nodeId, BrokerSettings settings, ClusterEvents events) {}
