/** The cluster log: one line per event, the same in the log and on the gRPC stream. */
@NullMarked
package akkord.protocol.event;

import org.jspecify.annotations.NullMarked;
