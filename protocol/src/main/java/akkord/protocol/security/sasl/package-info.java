/** The server's side of each SASL mechanism: a text comes, a text goes back, in the end somebody is known. Knows no door and no socket. */
@NullMarked
package akkord.protocol.security.sasl;

import org.jspecify.annotations.NullMarked;
