/** The rules of a channel as state machines: its phases and modes, delivery tags and confirms. Uses {@code frame}; has no I/O and no clock. */
@NullMarked
package akkord.protocol.door.amqp.v091.core;

import org.jspecify.annotations.NullMarked;
