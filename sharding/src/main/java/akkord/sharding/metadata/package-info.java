/**
 * This node's copy of the cluster's metadata: the cache everyone reads, and the actor that feeds it from
 * the controller's updates. Also asks the other nodes whether a change has taken effect there. Knows nothing of the disk.
 */
@NullMarked
package akkord.sharding.metadata;

import org.jspecify.annotations.NullMarked;
