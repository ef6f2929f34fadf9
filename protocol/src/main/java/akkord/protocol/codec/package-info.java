/**
 * A record ({@code LogRecord}), and the code that writes records into batches, reads, searches and recompresses them. It also has the hash by
 * which Kafka's clients choose partitions. It uses no actor, file or door.
 */
@NullMarked
package akkord.protocol.codec;

import org.jspecify.annotations.NullMarked;
