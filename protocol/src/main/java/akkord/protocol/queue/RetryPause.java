package akkord.protocol.queue;

/** The growing pause between the deliveries of a message that keeps failing. */
public final class RetryPause {

    public static final long DEFAULT_MILLIS_MAX = 3_600_000;

    private RetryPause() {}

    /** {@code firstMillis} after the first failure, doubled after each further one, and at most {@code millisMax}. */
    public static long millis(long firstMillis, long millisMax, int failures) {
        if (firstMillis <= 0 || failures <= 0) return 0;
        int doublings = failures - 1;
        if (doublings >= Long.numberOfLeadingZeros(firstMillis)) return millisMax;
        return Math.min(millisMax, firstMillis << doublings);
    }
}
