/** The cluster metadata that every node has: one immutable image, replaced as a whole. Plain values; no Akka. */
@NullMarked
package akkord.protocol.metadata;

import org.jspecify.annotations.NullMarked;
