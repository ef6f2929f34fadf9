/**
 * The rules of tiered storage. A {@link akkord.persistence.tier.core.Catalog} lists a partition's segments in the object store,
 * and is kept in the journal. {@link akkord.persistence.tier.core.TierCore} is the state machine of the partition's leader, which
 * uploads segments and changes the catalog. The decisions that must not be wrong are in {@code TierRules}.
 *
 * <p>May know: the protocol's values. May not know: actors, files, the store, clocks.
 */
@NullMarked
package akkord.persistence.tier.core;

import org.jspecify.annotations.NullMarked;
