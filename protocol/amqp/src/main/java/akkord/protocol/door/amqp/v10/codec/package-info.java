/** Frames, the limits on encoded values, and error conditions. Uses no other package of the door. */
@NullMarked
package akkord.protocol.door.amqp.v10.codec;

import org.jspecify.annotations.NullMarked;
