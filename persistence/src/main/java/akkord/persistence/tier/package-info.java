/**
 * A partition's records in the object store. {@link akkord.persistence.tier.PartitionObjects} uploads and removes them, {@link
 * akkord.persistence.tier.RemoteReads} fetches them into the node's cache, and {@link akkord.persistence.tier.TieredLog} joins
 * them with the local log for readers. The rules are in {@code core}.
 *
 * <p>May know: the segment log, the store. May not know: actors, the journal.
 */
@NullMarked
package akkord.persistence.tier;

import org.jspecify.annotations.NullMarked;
