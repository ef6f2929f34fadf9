/** How a record names its schema: the wire format of Confluent's serializers. Knows {@code schemas}, and no format. */
@NullMarked
package akkord.protocol.schemas.wire;

import org.jspecify.annotations.NullMarked;
