/**
 * The model of a streams group (KIP-1071): the topology and the partition counts that it needs, the members and their
 * tasks, and the task assignor. Plain values and functions; {@link akkord.actors.group.core} handles the requests,
 * events and replies.
 */
@NullMarked
package akkord.actors.group.core.streams;

import org.jspecify.annotations.NullMarked;
