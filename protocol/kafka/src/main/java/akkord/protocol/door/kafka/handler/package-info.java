/**
 * What requests of all kinds have in common: where partitions are led, ids, errors. No sockets, no files.
 */
@NullMarked
package akkord.protocol.door.kafka.handler;

import org.jspecify.annotations.NullMarked;
