/** Matches messages with bindings. No Akka, I/O or clock. */
@NullMarked
package akkord.protocol.services.exchange.core;

import org.jspecify.annotations.NullMarked;
