/** The rules by which one partition follows its source, and the comparison of two logs. Knows no actor, socket, file or clock. */
@NullMarked
package akkord.protocol.services.mirror.core;

import org.jspecify.annotations.NullMarked;
