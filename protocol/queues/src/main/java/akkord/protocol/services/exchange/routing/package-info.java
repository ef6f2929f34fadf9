/** Implements virtual hosts and exchanges on one node: its copy of the topology, publishing, and each connection's rights. Doors use it only through the API in {@code exchange}. */
@NullMarked
package akkord.protocol.services.exchange.routing;

import org.jspecify.annotations.NullMarked;
