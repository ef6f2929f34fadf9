/**
 * Share-partitions as actors. A share-partition is the progress of one share group (KIP-932) in one partition. {@link
 * akkord.actors.share.ShareKeeper} is the event-sourced shell around {@code core}, one for each: it persists the core's
 * events and then replies; queued commands share a write. Reads no records, and does not depend on the doors or on the
 * placement of actors.
 */
@NullMarked
package akkord.actors.share;

import org.jspecify.annotations.NullMarked;
