/**
 * Share groups (KIP-932): their members, their records, and where they stand.
 * {@link ShareRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.share;

import org.jspecify.annotations.NullMarked;
