/**
 * Virtual hosts, exchanges and bindings as values, the rules for changing them, and the messages of the actor that
 * stores them. May use {@code queue}. It has no I/O and no clock.
 */
@NullMarked
package akkord.protocol.exchange;

import org.jspecify.annotations.NullMarked;
