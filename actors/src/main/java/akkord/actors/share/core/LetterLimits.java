package akkord.actors.share.core;

/**
 * The dead-letter limits of a share-partition.
 *
 * @param wanted whether the group has a dead-letter topic
 * @param waitingMax deliveries pause while this many offset ranges wait to be copied
 * @param perCopyMax the maximum number of offsets in one copy request
 * @param retryMinMillis the backoff after a failed copy, doubled after each further failure
 * @param retryMaxMillis the maximum backoff
 */
public record LetterLimits(boolean wanted, int waitingMax, int perCopyMax, long retryMinMillis, long retryMaxMillis) {

    /** For groups without a dead-letter topic. */
    public static final LetterLimits NONE = new LetterLimits(false, 0, 1, 1, 1);
}
