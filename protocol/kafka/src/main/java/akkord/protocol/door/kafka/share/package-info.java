/**
 * Share groups (KIP-932): membership, fetches, acknowledgements and offsets. {@link ShareRequests} has the rows of the
 * request table.
 */
@NullMarked
package akkord.protocol.door.kafka.share;

import org.jspecify.annotations.NullMarked;
