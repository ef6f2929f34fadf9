package akkord.protocol.services.queue;

/**
 * A message as a consumer or a browser gets it.
 *
 * @param id unique in its queue, and the same in every delivery; in a durable queue, the record's offset
 * @param timestampMillis when the queue stored the message
 * @param redelivered whether a consumer may have seen the message before
 * @param failures how many earlier deliveries were requeued, or ended with their consumer
 */
public record QueueDelivery(long id, long timestampMillis, boolean redelivered, int failures, QueueMessage message) {}
