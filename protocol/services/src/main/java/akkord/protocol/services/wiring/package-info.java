/**
 * Builds the services of this module, and the parts that the modules for queues, mirrors and SQL build theirs from. Nothing here checks
 * rights, so no door may use this package.
 */
@NullMarked
package akkord.protocol.services.wiring;

import org.jspecify.annotations.NullMarked;
