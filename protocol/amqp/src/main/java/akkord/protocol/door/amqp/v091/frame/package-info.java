/** The wire format of AMQP 0-9-1: frames, methods, field tables and content headers. Uses Netty's buffers, and no I/O. */
@NullMarked
package akkord.protocol.door.amqp.v091.frame;

import org.jspecify.annotations.NullMarked;
