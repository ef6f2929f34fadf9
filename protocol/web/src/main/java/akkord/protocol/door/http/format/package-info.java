/** Records as HTTP carries them: in the JSON of Confluent's REST Proxy v2, and as CloudEvents. No I/O. */
@NullMarked
package akkord.protocol.door.http.format;

import org.jspecify.annotations.NullMarked;
