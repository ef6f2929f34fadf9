/**
 * A topic as Server-Sent Events and on a WebSocket. The client carries its position, so it can continue at any node, and no node
 * keeps state for it.
 */
@NullMarked
package akkord.protocol.door.http.follow;

import org.jspecify.annotations.NullMarked;
