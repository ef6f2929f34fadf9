/**
 * The boundary between a node and its doors. {@code NodeServices} collects the services of each {@code ServiceModule}, and each {@code Door}
 * logs its clients in with it. It uses no particular door.
 */
@NullMarked
package akkord.protocol.services.node;

import org.jspecify.annotations.NullMarked;
