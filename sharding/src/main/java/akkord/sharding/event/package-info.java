/**
 * The cluster log of this node: a bounded ring of the latest events, a log line for each, and streams that read the
 * ring. Depends on the protocol's event types, not on the sources of the events.
 */
@NullMarked
package akkord.sharding.event;

import org.jspecify.annotations.NullMarked;
