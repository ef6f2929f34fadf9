/** AMQP 1.0: a connection's login, its ProtonJ2 engine, and its sessions. May use its subpackages, {@code net} and the API for doors. */
@NullMarked
package akkord.protocol.door.amqp.v10;

import org.jspecify.annotations.NullMarked;
