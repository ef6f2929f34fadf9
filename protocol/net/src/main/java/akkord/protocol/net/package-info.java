/**
 * The parts of a Netty server that do not depend on its protocol: the listener of the optional doors, transport, TLS, WebSocket, the PROXY
 * protocol, limits of connections, pending logins and pauses for quotas. It uses the core of {@code protocol}, and no door.
 */
@NullMarked
package akkord.protocol.net;

import org.jspecify.annotations.NullMarked;
