package akkord.actors.share.core;

import akkord.protocol.queue.RetryPause;

/**
 * A group's settings for delayed records and retries.
 *
 * @param honoursHeaders whether a record's delay header counts
 * @param retryMillis the pause after a record's first failed delivery, doubled after each further one; 0 for no pause
 * @param timersMax at this many timers, no further records are delivered until some have fired
 * @param wallAheadMillis the wall clock, by which delays end, minus the keeper's clock
 * @param retriesWithoutPause the pauses begin after this many retries
 */
public record DelayLimits(
        boolean honoursHeaders,
        long retryMillis,
        long retryMillisMax,
        long timersMax,
        long wallAheadMillis,
        int retriesWithoutPause) {

    public static final DelayLimits NONE = new DelayLimits(false, 0, 0, Long.MAX_VALUE, 0);

    /** Limits with a pause before every retry. */
    public DelayLimits(
            boolean honoursHeaders, long retryMillis, long retryMillisMax, long timersMax, long wallAheadMillis) {
        this(honoursHeaders, retryMillis, retryMillisMax, timersMax, wallAheadMillis, 0);
    }

    long pauseMillis(int failures) {
        return RetryPause.millis(retryMillis, retryMillisMax, failures - retriesWithoutPause);
    }
}
