package akkord.protocol.services.exchange;

import akkord.protocol.queue.QueueName;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One connection's access to the queues and exchanges of a virtual host, under its client's rights and quotas. Any thread.
 *
 * <p>No method that returns a stage throws; {@code BrokerFailure.of} explains a failed stage. Publishes keep their order among
 * themselves. For any other order, wait for the earlier call to complete.
 */
public interface VirtualHost extends AutoCloseable {

    /** The virtual host that always exists. Its queues are those of STOMP, gRPC and the command line. */
    String DEFAULT = "/";

    String name();

    /** Whether the cluster has no other virtual host. */
    boolean isOnlyHost();

    /** Names one of the {@link #queues} for the list of clients. */
    default ClientReport.Origin origin(String queue) {
        return ClientReport.Origin.queue(QueueName.in(name(), queue));
    }

    /**
     * The queues, under their names in this virtual host. Deleting one removes its bindings. An empty name is generated for a queue of
     * any kind. Do not close the result.
     */
    Queues queues();

    Exchanges exchanges();

    Streams streams();

    SubscriptionOwners owners();

    /** Whether the exchange is the publish/subscribe space that MQTT shares. */
    boolean isSpace(String exchange);

    /** Whether the client may now receive the space's messages of this routing key. */
    boolean mayReceive(String key);

    /**
     * Routes a message, and stores one copy in each queue and topic that it reaches. Sets the header {@code akkord-exchange}. Needs
     * WRITE on the exchange; for the default exchange, on the queue.
     *
     * <p>If the exchange is missing or internal, the right is missing or the message is malformed, the stage has already failed when
     * this method returns, unless the node has lost contact with the controller. The door counts the message in the memory budget until the stage completes, and bounds its incomplete calls.
     *
     * @param exchange empty for the default exchange
     * @param message its key is the routing key
     * @param moreKeys further routing keys, from the headers {@code CC} and {@code BCC}
     * @return completes when every copy is stored and the client's quota allows more. If a queue is full or unavailable the stage fails
     *     (a negative confirm), and other queues may have their copy
     */
    CompletionStage<Routed> publish(String exchange, QueueMessage message, List<String> moreKeys);

    default CompletionStage<Routed> publish(String exchange, QueueMessage message) {
        return publish(exchange, message, List.of());
    }

    /**
     * As {@link #publish}, for a message that the door itself writes to the plain topic that has the exchange's name, as STOMP does for
     * {@code amq.topic}. That topic gets no second copy, and the message is not counted against the quota again.
     */
    CompletionStage<Routed> publishBesideTopic(String exchange, QueueMessage message);

    /** Replaces the login by a later one of the same user, also for the running consumers. */
    void renewLogin(Login renewed);

    /** Starts to collect publishes and settlements. Costs nothing until it is used. */
    Transaction transaction();

    /** Closes the connection's consumers, deletes its exclusive queues, and removes it from the node's list of connections. */
    @Override
    void close();
}
