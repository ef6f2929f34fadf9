/**
 * Topics and their partitions: made, described, moved, emptied, deleted.
 * {@link TopicRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.topic;

import org.jspecify.annotations.NullMarked;
