package akkord.protocol.services.queue;

import akkord.protocol.queue.QueueConfig;
import java.util.function.Predicate;

/** Gives the exchanges the filters of durable JMS subscriptions, which only the AMQP 1.0 door can read. */
@FunctionalInterface
public interface SubscriptionFilters {

    /** The start of the name of a durable subscription's queue. */
    String QUEUE_PREFIX = "jms.durable.";

    /** Returns the test for the messages that the subscription with this queue wants. Any thread may call it. */
    Predicate<QueueMessage> of(QueueConfig queue);
}
