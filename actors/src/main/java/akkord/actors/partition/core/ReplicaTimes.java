package akkord.actors.partition.core;

/**
 * The timeouts and retry intervals of replication.
 *
 * @param lagMillisMax a follower that has not caught up for this long leaves the in-sync replicas
 * @param isrRetryMillis the pause after a refused proposal of in-sync replicas
 * @param isrSettleMillis the pause instead while an earlier proposal's outcome is unknown, which can hold up commits
 * @param followRetryMillisMin the pause after a follower's failed fetch; doubles with each further failure
 * @param followRetryMillisMax the longest such pause
 */
public record ReplicaTimes(
        long lagMillisMax,
        long isrRetryMillis,
        long isrSettleMillis,
        long followRetryMillisMin,
        long followRetryMillisMax) {}
