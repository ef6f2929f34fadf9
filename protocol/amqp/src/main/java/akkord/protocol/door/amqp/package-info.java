/** The AMQP door: one port for both versions, which are told apart by the protocol header. Uses its subpackages, {@code net} and the API for doors. */
@NullMarked
package akkord.protocol.door.amqp;

import org.jspecify.annotations.NullMarked;
