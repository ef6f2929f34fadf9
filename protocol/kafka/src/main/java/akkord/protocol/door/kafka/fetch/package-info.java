/**
 * Reading records, and finding offsets: sessions, what an answer holds, and waiting for more.
 * {@link FetchRequests} has the rows of the request table.
 */
@NullMarked
package akkord.protocol.door.kafka.fetch;

import org.jspecify.annotations.NullMarked;
