/**
 * Fetches and queries that a node forwards to a partition's leader. The leader announces the size of a large response, and sends it
 * only when the forwarding node has reserved memory for it. Knows the package {@code fetch} for the weight of its responses and the ends of logs.
 */
@NullMarked
package akkord.protocol.services.relay;

import org.jspecify.annotations.NullMarked;
