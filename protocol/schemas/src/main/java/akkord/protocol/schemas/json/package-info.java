/** JSON Schema, from draft 4 to 2020-12. Knows {@code schemas} and {@code schemas.limits}. */
@NullMarked
package akkord.protocol.schemas.json;

import org.jspecify.annotations.NullMarked;
