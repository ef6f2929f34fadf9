/**
 * Where named live queries run: each is a sharded entity, which the nodes wake as long as it is not paused or dropped.
 */
@NullMarked
package akkord.sharding.live;

import org.jspecify.annotations.NullMarked;
