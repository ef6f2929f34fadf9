/** A connection's subscriptions: their sources of messages, flow control and acknowledgements. May use {@code frame} and {@code destination}. */
@NullMarked
package akkord.protocol.door.stomp.subscription;

import org.jspecify.annotations.NullMarked;
