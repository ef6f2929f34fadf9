package akkord.protocol.services.queue;

import akkord.protocol.queue.keeper.Sync;

/**
 * The options of one consumer.
 *
 * @param prefetch the most unsettled messages; {@link #UNLIMITED} for the node's limit; 0 for a consumer that only pulls
 * @param exclusive whether the queue refuses other consumers while this one exists
 * @param priority a consumer gets messages only while all of a higher priority are at their prefetch
 */
public record ConsumeOptions(int prefetch, boolean exclusive, int priority) {

    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** For {@code basic.get}, which an exclusive or single active consumer does not hinder. */
    public static final ConsumeOptions ONLY_PULLS = new ConsumeOptions(0, false, Sync.ONLY_PULLS);

    public ConsumeOptions(int prefetch, boolean exclusive) {
        this(prefetch, exclusive, 0);
    }

    public static ConsumeOptions prefetch(int prefetch) {
        return new ConsumeOptions(prefetch, false);
    }
}
