/**
 * Fetches that have found nothing to read, and wait until a replica has enough for them.
 * {@link akkord.actors.partition.fetch.WaitingReaders} is the door.
 *
 * <p>May know: the state of the partition's core, the protocol. May not know: the actor, the log.
 */
@NullMarked
package akkord.actors.partition.fetch;

import org.jspecify.annotations.NullMarked;
