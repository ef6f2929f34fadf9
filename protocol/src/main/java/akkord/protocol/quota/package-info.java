/**
 * Client quotas: which quota applies, how much a client has used, and how long it must pause. No threads and no clock
 * of its own; each door throttles its clients in its protocol's way.
 */
@NullMarked
package akkord.protocol.quota;

import org.jspecify.annotations.NullMarked;
