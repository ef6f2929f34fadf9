/** The interface between the HTTP port and a door that also serves its protocol over WebSocket. Knows no other package. */
@NullMarked
package akkord.protocol.websocket;

import org.jspecify.annotations.NullMarked;
