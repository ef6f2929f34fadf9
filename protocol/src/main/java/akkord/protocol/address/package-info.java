/**
 * Host names: resolves those of other nodes away from event loops and dispatchers, and decides which names and sites an HTTP port serves.
 * Uses only the JDK, the settings and {@code Hosts}.
 */
@NullMarked
package akkord.protocol.address;

import org.jspecify.annotations.NullMarked;
