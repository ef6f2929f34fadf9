/** The STOMP door: a connection's login, heart-beats, receipts and transactions. Uses its subpackages, {@code net} and the API for doors. */
@NullMarked
package akkord.protocol.door.stomp;

import org.jspecify.annotations.NullMarked;
