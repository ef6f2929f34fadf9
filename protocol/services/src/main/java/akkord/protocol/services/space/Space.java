package akkord.protocol.services.space;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.SharedRecord;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The names that MQTT shares with the exchange {@code amq.topic} (decision 85). Keys and patterns are in AMQP's syntax. Only the methods that
 * take a login check rights. Any thread.
 */
public interface Space {
    /** The name of the position that {@link #storeStart} writes. */
    String START = "start";

    /** A message as the log stores it. */
    record Placed(TopicPartition partition, LogRecord record) {}

    /** One client's rights, which follow the current rules and ACLs. The checks throw a {@link RefusedException}. */
    interface Permissions {
        void requirePublish(String key);

        /** For a binding or a dead-letter exchange, whose messages can have any key. */
        void requirePublishAll();

        /** A queue gets every message that matches, so the client must be allowed to receive them all. */
        void requireBinding(String pattern);

        boolean mayReceive(String key);
    }

    /** Completes when this node has the routes and rules; usually at once. {@link Permissions} need that. */
    CompletableFuture<Void> loaded();

    /** As {@link #loaded}, and creates the default topic and finds the records that precede the message. {@link #place} needs that. */
    CompletableFuture<Void> writable(LogRecord message);

    /** Completes when a stored record may be confirmed. Its write may have waited for a new leader, which the other nodes must know first. */
    CompletableFuture<Void> confirmable(String topic);

    Permissions permissions(Login login);

    /** Whether the topic is the default topic or that of a route. */
    boolean isStoredIn(String topic);

    /** Returns the record of a message that the exchange has routed to its bindings. */
    Placed place(LogRecord message);

    /** Subscribes a client from the present end on, under its rights and quota. See {@link SpaceRecords#asMessage}. */
    CompletionStage<Subscriber> subscribe(Login login, String pattern, Runnable onReady);

    /** The position after all messages that are committed now. */
    CompletionStage<Map<TopicIdPartition, EpochOffset>> end();

    /** Reads all messages from a position on. */
    Subscriber resume(Map<TopicIdPartition, EpochOffset> position, Runnable onReady);

    /** Whether the exchange's bindings have yet to get this record. */
    boolean isForBindings(SharedRecord record);

    /** Reads the forwarder's stored positions, by name. */
    CompletionStage<Map<String, Map<TopicIdPartition, EpochOffset>>> positions();

    /** Stores and removes positions in one write. */
    CompletionStage<Void> storePositions(Map<String, Map<TopicIdPartition, EpochOffset>> changed, Set<String> removed);

    /** Stores the position before which no record is forwarded. */
    default CompletionStage<Void> storeStart(Map<TopicIdPartition, EpochOffset> start) {
        return storePositions(Map.of(START, start), Set.of());
    }

    /** Whether a restore is filling the topic of the routes, rules and positions. */
    boolean isBeingRestored();
}
