package akkord.protocol.queue;

/**
 * The state of a queue in numbers. The totals count from the queue's creation, so rates are their differences.
 *
 * @param held delivered and not yet settled
 * @param delayed waiting for their time, or for a retry
 * @param deadLettersDue waiting to be copied to the dead-letter queue
 * @param retained the offsets from the oldest unsettled message to the end, all of which stay on disk; 0 for a temporary queue
 * @param deliveredTotal includes repeated deliveries
 * @param deadTotal rejected, expired, dropped at the maximum length, or over the delivery limit
 */
public record QueueCounts(
        long ready,
        long held,
        long delayed,
        long deadLettersDue,
        int consumers,
        long retained,
        long publishedTotal,
        long deliveredTotal,
        long acknowledgedTotal,
        long deadTotal) {}
