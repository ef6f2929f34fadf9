/** Code shared by all request handlers: leader lookup, ids and errors. No sockets, no files. */
@NullMarked
package akkord.protocol.door.kafka.handler;

import org.jspecify.annotations.NullMarked;
