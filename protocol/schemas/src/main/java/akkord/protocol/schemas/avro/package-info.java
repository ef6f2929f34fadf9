/** Avro's schemas and binary encoding. Knows {@code schemas} and {@code schemas.limits}. */
@NullMarked
package akkord.protocol.schemas.avro;

import org.jspecify.annotations.NullMarked;
