/** Resolves the host names of other nodes away from event loops and dispatchers. Uses only the JDK and {@code Hosts}. */
@NullMarked
package akkord.protocol.address;

import org.jspecify.annotations.NullMarked;
