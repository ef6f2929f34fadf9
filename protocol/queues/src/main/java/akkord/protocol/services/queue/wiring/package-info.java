/**
 * Builds the queues and exchanges of a node, and lists their gRPC services and rights. Only the node may use it.
 */
@NullMarked
package akkord.protocol.services.queue.wiring;

import org.jspecify.annotations.NullMarked;
