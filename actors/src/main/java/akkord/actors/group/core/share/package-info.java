/**
 * The model of a share group (KIP-932): members, target assignment, assignor, and the partitions with state. Several
 * members may read one partition, so none waits for a revocation. The parts in common with the consumer protocol are in
 * {@link akkord.actors.group.core.consumer}. Plain values and functions; {@link akkord.actors.group.core} handles the
 * requests, events and replies.
 */
@NullMarked
package akkord.actors.group.core.share;

import org.jspecify.annotations.NullMarked;
