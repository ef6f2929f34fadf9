/**
 * How much a client may take: which quota applies to it, what it has used, and how long it has to pause. No threads and no clock of
 * its own; each door makes its clients pause in its protocol's way.
 */
@NullMarked
package akkord.protocol.quota;

import org.jspecify.annotations.NullMarked;
