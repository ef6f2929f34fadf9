/**
 * A replica's dealings with other nodes: the channel to the controller, its latest decision, the validation of a
 * leader's batches, and the note of lost records. The rules of replication are in {@code core}.
 *
 * <p>May know: the protocol. May not know: the actor, the log.
 */
@NullMarked
package akkord.actors.partition.replication;

import org.jspecify.annotations.NullMarked;
