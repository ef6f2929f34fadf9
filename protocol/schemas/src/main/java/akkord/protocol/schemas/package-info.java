/** The interface of a parsed schema of any format: forms, compatibility, and the check, decoding and encoding of payloads. Takes only the names of the formats from {@code protocol.schema}, and the budget from {@code protocol.memory}. */
@NullMarked
package akkord.protocol.schemas;

import org.jspecify.annotations.NullMarked;
