package akkord.actors.transaction.core;

/**
 * @param timeoutMaxMillis the maximum transaction timeout that a producer may request
 * @param expirationMillis after which an unused id is deleted
 * @param waitMillis how long a blocked request waits; shorter than its sender's timeout
 * @param waitingMax the maximum number of blocked requests
 * @param trustedMillis how long after a write a coordinator can be sure that it has no successor
 * @param markers the timeouts and backoff for end markers
 */
public record TransactionLimits(
        int timeoutMaxMillis,
        long expirationMillis,
        long waitMillis,
        int waitingMax,
        long trustedMillis,
        MarkerPace markers) {

    /**
     * @param answerMillis the timeout for a participant's reply
     * @param retryMinMillis the backoff after an error, doubled after each further one
     * @param hangsMillis after which the cluster log reports a hanging transaction
     */
    public record MarkerPace(long answerMillis, long retryMinMillis, long retryMaxMillis, long hangsMillis) {}
}
