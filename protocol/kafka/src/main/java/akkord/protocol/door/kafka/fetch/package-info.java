/**
 * Fetch, ListOffsets and OffsetForLeaderEpoch, with fetch sessions and waiting fetches. {@link FetchRequests} has the
 * rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.fetch;

import org.jspecify.annotations.NullMarked;
