/** What a parsed schema offers, whatever its format: forms, compatibility, and the check, decoding and encoding of payloads. Knows no other package, and no registry. */
@NullMarked
package akkord.protocol.schemas;

import org.jspecify.annotations.NullMarked;
