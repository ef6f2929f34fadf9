/**
 * Fetches that found nothing to read and wait until a replica has enough for them. The entry point is {@link
 * akkord.actors.partition.fetch.WaitingReaders}.
 *
 * <p>May know: the state of the partition's core, the protocol. May not know: the actor, the log.
 */
@NullMarked
package akkord.actors.partition.fetch;

import org.jspecify.annotations.NullMarked;
