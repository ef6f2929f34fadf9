package akkord.protocol.services.queue;

import akkord.protocol.queue.QueueOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One connection's access to the cluster's queues, under its client's rights and quotas. Any thread.
 *
 * <p>No method throws. {@code CallFailure.of} explains a failed stage, with these reasons among others:
 *
 * <ul>
 *   <li>UNKNOWN_TOPIC_OR_PARTITION: the queue does not exist
 *   <li>TOPIC_AUTHORIZATION_FAILED: the client lacks the right on {@link akkord.protocol.queue.QueueName#topic}
 *   <li>TOPIC_ALREADY_EXISTS: the queue has other options, or a plain topic has its name
 *   <li>INVALID_CONFIG, INVALID_TOPIC_EXCEPTION, INVALID_RECORD: a wrong option, name or header
 *   <li>QUEUE_IN_USE, QUEUE_NOT_EMPTY: a condition of {@link #delete} does not hold
 *   <li>EXCLUSIVE_CONSUMER: an exclusive consumer is in the way
 *   <li>GROUP_MAX_SIZE_REACHED: the queue has too many consumers
 *   <li>QUEUE_LOCKED: the queue is exclusive to another connection
 *   <li>QUEUE_AT_MAXIMUM_LENGTH, QUEUE_OUT_OF_MEMORY: the queue is full and rejects publishes
 * </ul>
 */
public interface Queues extends AutoCloseable {

    /** A condition under which {@link #delete} proceeds. */
    enum Precondition {
        UNUSED,
        EMPTY
    }

    /**
     * Creates the queue, or checks that the existing one has these options. Needs CREATE to create, and otherwise DESCRIBE.
     *
     * @param name empty to have a temporary queue's name generated
     */
    CompletionStage<QueueInfo> declare(String name, QueueOptions options);

    /** Looks up a queue without counting its messages. Cheap. Needs DESCRIBE. */
    CompletionStage<Optional<QueueInfo>> find(String name);

    /** Needs DESCRIBE. */
    CompletionStage<QueueDescription> describe(String name);

    /** The queues that the client may describe, by name. */
    CompletionStage<List<QueueInfo>> list();

    /** Removes the ready and delayed messages, and returns their number. Held messages stay. Needs READ. */
    CompletionStage<Long> purge(String name);

    /** Deletes the queue and cancels its consumers. Returns the number of ready messages. Needs DELETE. */
    CompletionStage<Long> delete(String name, Precondition... only);

    /**
     * Appends messages. Calls for the same queue are stored in their order, and share batches with other connections. Needs WRITE.
     *
     * @return completes when the messages are on all in-sync replicas and the client's quota allows more. A door bounds its
     *     incomplete calls, and stops reading from its client at the bound
     */
    CompletionStage<Void> publish(String name, List<QueueMessage> messages);

    /** Starts a consumer. Needs READ. */
    CompletionStage<Subscription> consume(String name, ConsumeOptions options, DeliveryListener listener);

    /**
     * Reads ready messages without taking them, by ascending id. Needs READ.
     *
     * @param fromId 0, or one more than the last id of the previous page
     * @return at most {@code countMax} messages, fewer if they are large; empty only at the end
     */
    CompletionStage<List<QueueDelivery>> browse(String name, long fromId, int countMax);

    /** Closes this connection's consumers and deletes its exclusive queues. Publishes in progress still complete. */
    @Override
    void close();
}
