/** The messages by which all partitions of a topic share one budget of bytes. */
@NullMarked
package akkord.protocol.retention;

import org.jspecify.annotations.NullMarked;
