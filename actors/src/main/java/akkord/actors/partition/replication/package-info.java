/**
 * What a replica has to do with other nodes: the way to the controller and its latest decision, the check of a leader's batches, and
 * who is told of lost records. The rules of replication are in {@code core}.
 *
 * <p>May know: the protocol. May not know: the actor, the log.
 */
@NullMarked
package akkord.actors.partition.replication;

import org.jspecify.annotations.NullMarked;
