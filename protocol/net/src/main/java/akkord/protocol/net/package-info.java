/** The parts of a Netty server that do not depend on its protocol: the listener of the optional doors, transport, TLS, limits of connections, pending logins and pauses for quotas. Knows the core of {@code protocol}, and no door. */
@NullMarked
package akkord.protocol.net;

import org.jspecify.annotations.NullMarked;
