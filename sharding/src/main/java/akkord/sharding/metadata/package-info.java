/**
 * This node's copy of the cluster's metadata: the cache, and the actor that feeds it from the controller's updates.
 * Also asks the other nodes whether a change has taken effect there. Does not access the disk.
 */
@NullMarked
package akkord.sharding.metadata;

import org.jspecify.annotations.NullMarked;
