/**
 * Places the keepers of tiered partitions' catalogs on the nodes, and sends requests to them.
 *
 * <p>May know: the keepers' commands, sharding. May not know: the catalog itself, the store.
 */
@NullMarked
package akkord.sharding.tier;

import org.jspecify.annotations.NullMarked;
