package akkord.protocol.queue;

/** When a queue with the option {@link QueueOptions#unusedMillis} is deleted. The rule is the same for durable and temporary queues. */
public final class UnusedQueue {

    private UnusedQueue() {}

    /** The lifetime of a delayed message has not begun, so a queue with dead letters stays until the message is due. */
    public static boolean waitsForDelayed(QueueOptions options, long delayedCount) {
        return options.hasDeadLetters() && delayedCount > 0;
    }

    /**
     * A delay queue must outlive its messages, so a queue stays while one of them will become a dead letter within its unused time.
     *
     * @param usedMillis the time of the last use
     * @param nextExpiryMillis when its next message expires
     */
    public static boolean isDue(QueueOptions options, long usedMillis, long nextExpiryMillis, long nowMillis) {
        long unusedMillis = Math.min(options.unusedMillis(), MessageHeaders.NUMBER_MAX);
        return unusedMillis != QueueOptions.NONE
                && nowMillis - usedMillis >= unusedMillis
                && (!options.hasDeadLetters() || nextExpiryMillis > nowMillis + unusedMillis);
    }
}
