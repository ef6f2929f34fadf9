/** What each listener of a node asks of connections, made from the settings before any port is open. The doors apply it. */
@NullMarked
package akkord.protocol.security.listener;

import org.jspecify.annotations.NullMarked;
