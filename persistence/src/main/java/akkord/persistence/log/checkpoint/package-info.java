/**
 * The small files that say what is known of logs. Each folder of the node has one with the recovery points of its logs, and one with
 * their high watermarks. Each log has its topic's id, the start of each leader epoch, and the offset up to which it is compacted.
 * The log decides when they are written.
 *
 * <p>May know: {@code file}. May not know: segments, logs.
 */
@NullMarked
package akkord.persistence.log.checkpoint;

import org.jspecify.annotations.NullMarked;
