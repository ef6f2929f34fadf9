package akkord.persistence.tier.core;

/**
 * The intervals of a {@link TierCore}, in milliseconds.
 *
 * @param retryMillis the pause after a failure of the store or the journal, and the least time between two manifests
 * @param deleteDelayMillis how long objects stay after the catalog has dropped them
 * @param sweepMillis how often the store is searched for orphans without a cause
 * @param manifestMillis how often a partition whose records are all uploaded renews its manifest
 */
public record TierTimes(long retryMillis, long deleteDelayMillis, long sweepMillis, long manifestMillis) {}
