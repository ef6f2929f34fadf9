/**
 * Compact collections of offsets, for state that describes millions of records. Pure, and uses no other package.
 */
@NullMarked
package akkord.protocol.offsets;

import org.jspecify.annotations.NullMarked;
