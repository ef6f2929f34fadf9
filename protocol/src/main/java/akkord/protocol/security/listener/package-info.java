/** The security of each listener of a node, built from the settings before any port is opened. The doors apply it. */
@NullMarked
package akkord.protocol.security.listener;

import org.jspecify.annotations.NullMarked;
