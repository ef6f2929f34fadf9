/**
 * Requests that create, describe, reassign, truncate and delete topics and partitions. {@link TopicRequests} has the
 * rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.topic;

import org.jspecify.annotations.NullMarked;
