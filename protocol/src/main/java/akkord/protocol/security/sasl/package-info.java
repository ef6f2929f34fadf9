/**
 * The server's side of each SASL mechanism: an exchange of text messages that ends with an identity. Knows no door and
 * no socket.
 */
@NullMarked
package akkord.protocol.security.sasl;

import org.jspecify.annotations.NullMarked;
