package akkord.protocol.services.exchange;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Subscription;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * Holds publishes and settlements in the node's memory, counted in its budget, until the commit. After a commit or rollback it is empty,
 * and can be used again at once. Closing the {@link VirtualHost} rolls it back. Any thread.
 *
 * <p>A commit's messages for durable queues and topics, and its settlements in durable queues, take effect together or not at all,
 * through any failure. Temporary queues are checked before that, and get their part afterwards.
 */
public interface Transaction {

    /**
     * Adds a message. It is routed at the commit.
     *
     * @throws RuntimeException for {@code BrokerFailure.of}: if {@link VirtualHost#publish} would fail at once, or the transaction is
     *     above its limit or the node's memory
     */
    void publish(String exchange, QueueMessage message, List<String> moreKeys);

    /** As {@link #publish}, in the way of {@link VirtualHost#publishBesideTopic}. */
    void publishBesideTopic(String exchange, QueueMessage message);

    /** As {@link #publish}, for a queue by its name in the cluster, whatever the message's key is. Does not check the headers. */
    void publishToQueue(String queue, QueueMessage message);

    /** Makes the commits fail at a full durable queue, also at one that would otherwise drop its oldest messages. */
    void requireRoom();

    /**
     * Adds a record for an existing topic, with the rights of a producer. It has no entry in the commit's result.
     *
     * @param partition if empty, the topic's routing rule or the key decides
     */
    void publishToTopic(String topic, OptionalInt partition, QueueMessage message);

    /** Adds a settlement. Until the commit the consumer still holds the messages, and they count against its prefetch. */
    void settle(Subscription consumer, List<Long> ids, Outcome outcome);

    /**
     * @return the outcome of each publish, in their order. After a failure, see {@link #isInDoubt}
     */
    CompletionStage<List<Routed>> commit();

    /** Whether the last commit, which has failed, may have taken effect. If not, the consumers still hold their messages. */
    boolean isInDoubt();

    /** Forgets the publishes and settlements. The consumers still hold their messages. */
    void rollback();
}
