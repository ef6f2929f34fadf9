/**
 * The shells of tiered storage. {@link akkord.actors.tier.CatalogKeeper} keeps a partition's catalog in the journal. {@link
 * akkord.actors.tier.NodeTiers} runs the rules for the partitions that a node leads, and removes the objects of deleted topics.
 *
 * <p>May know: the tiers' rules and objects, the protocol. May not know: the partition's actor, sharding.
 */
@NullMarked
package akkord.actors.tier;

import org.jspecify.annotations.NullMarked;
