/**
 * The boundary between a node and its doors. The node builds {@link akkord.protocol.services.node.NodeServices} once, from a {@link
 * akkord.protocol.services.node.DoorContext}, and passes it to each {@link akkord.protocol.services.node.Door}, which logs its clients
 * in with it. Knows all services, and no particular door.
 */
@NullMarked
package akkord.protocol.services.node;

import org.jspecify.annotations.NullMarked;
