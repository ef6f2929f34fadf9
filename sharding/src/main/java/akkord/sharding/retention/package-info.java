/**
 * Keeps the total size of a topic's partitions within {@code akkord.topic.retention.bytes}. The current leader of
 * partition 0 collects the sizes from the other leaders, finds the oldest files, and sends the offsets to delete up to.
 * Depends on messages, metadata and the local partitions; the log decides which files may be deleted.
 */
@NullMarked
package akkord.sharding.retention;

import org.jspecify.annotations.NullMarked;
