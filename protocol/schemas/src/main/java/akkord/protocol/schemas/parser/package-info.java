/** Chooses the parser for a schema's format. Knows the three formats. */
@NullMarked
package akkord.protocol.schemas.parser;

import org.jspecify.annotations.NullMarked;
