/** Writes what is posted, by streams of the gRPC service, which are idempotent producers and so outlast a change of leaders. */
@NullMarked
package akkord.protocol.door.http.produce;

import org.jspecify.annotations.NullMarked;
