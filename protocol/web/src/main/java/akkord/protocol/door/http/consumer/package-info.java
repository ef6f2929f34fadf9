/**
 * The consumer instances of the REST Proxy. An instance lives on the node that made it. It is a member of its group by a Consume
 * stream without records, and fetches when its client asks, so it reads nothing ahead.
 */
@NullMarked
package akkord.protocol.door.http.consumer;

import org.jspecify.annotations.NullMarked;
