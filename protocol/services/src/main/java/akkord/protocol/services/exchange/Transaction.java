package akkord.protocol.services.exchange;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Subscription;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Holds publishes and settlements in the node's memory, counted in its budget, until the commit. After a commit or rollback it is empty,
 * and can be used again at once. Closing the {@link VirtualHost} rolls it back. Any thread.
 *
 * <p>A commit stores the messages, and settles only when all are stored. If the node dies during a commit, any part of the messages may
 * be stored, and the unsettled deliveries come again: work can be repeated, but is never lost.
 */
public interface Transaction {

    /**
     * Adds a message. It is routed at the commit.
     *
     * @throws RuntimeException for {@code BrokerFailure.of}: if {@link VirtualHost#publish} would fail at once, or the transaction is
     *     above its limit or the node's memory
     */
    void publish(String exchange, QueueMessage message, List<String> moreKeys);

    /** Adds a settlement. Until the commit the consumer still holds the messages, and they count against its prefetch. */
    void settle(Subscription consumer, List<Long> ids, Outcome outcome);

    /**
     * @return the outcome of each publish, in their order. If a publish fails, nothing is settled, and the consumers still hold their
     *     messages
     */
    CompletionStage<List<Routed>> commit();

    /** Forgets the publishes and settlements. The consumers still hold their messages. */
    void rollback();
}
