/** STOMP's frames as bytes, in the versions 1.0 to 1.2. Uses no other package of the door. */
@NullMarked
package akkord.protocol.door.stomp.frame;

import org.jspecify.annotations.NullMarked;
