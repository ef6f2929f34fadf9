/** A monotonic clock for deadlines, pauses and retries, and the pacing of background work. Knows nothing else of Akkord. */
@NullMarked
package akkord.protocol.time;

import org.jspecify.annotations.NullMarked;
