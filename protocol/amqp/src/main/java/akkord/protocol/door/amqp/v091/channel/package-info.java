/** Carries out a channel's methods on a virtual host. Uses {@code core}, {@code frame} and the API for doors. */
@NullMarked
package akkord.protocol.door.amqp.v091.channel;

import org.jspecify.annotations.NullMarked;
