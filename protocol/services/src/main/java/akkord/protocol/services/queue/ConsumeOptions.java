package akkord.protocol.services.queue;

/**
 * The options of one consumer.
 *
 * @param prefetch the most unsettled messages; {@link #UNLIMITED} for the node's limit; 0 for a consumer that only pulls
 * @param exclusive whether the queue refuses other consumers while this one exists
 */
public record ConsumeOptions(int prefetch, boolean exclusive) {

    public static final int UNLIMITED = Integer.MAX_VALUE;

    public static ConsumeOptions prefetch(int prefetch) {
        return new ConsumeOptions(prefetch, false);
    }
}
