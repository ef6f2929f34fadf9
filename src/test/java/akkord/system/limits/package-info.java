/** One client fills a node's shared limits, and the clients of all protocols must go on. */
@NullMarked
package akkord.system.limits;

import org.jspecify.annotations.NullMarked;
