/** Reading and writing JSON, and counting work, within the limits that all formats share. Knows {@code schemas} and the memory budget. */
@NullMarked
package akkord.protocol.schemas.limits;

import org.jspecify.annotations.NullMarked;
