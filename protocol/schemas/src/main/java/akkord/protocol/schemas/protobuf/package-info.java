/** Protobuf's files, as text and as descriptors, and its binary encoding. Knows {@code schemas} and {@code schemas.limits}. */
@NullMarked
package akkord.protocol.schemas.protobuf;

import org.jspecify.annotations.NullMarked;
