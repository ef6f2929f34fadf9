/** The routes that publish posted records, through the client's {@code Publisher}. */
@NullMarked
package akkord.protocol.door.http.produce;

import org.jspecify.annotations.NullMarked;
