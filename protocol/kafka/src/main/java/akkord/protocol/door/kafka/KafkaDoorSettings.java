package akkord.protocol.door.kafka;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.connection.ConnectionSettings;
import akkord.protocol.door.kafka.connection.ListenerSettings;
import akkord.protocol.net.ConnectionCounts;
import akkord.protocol.net.Transport;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The door's limits. Those that Kafka also has come from the block {@code broker}, the rest from {@code akkord.kafka}.
 *
 * @param transport the Netty transport
 * @param workers threads for requests that may block
 * @param workersWaitingMax requests that may queue for a worker
 * @param topicWaitMax how long a response is delayed until newly created topics are ready
 */
public record KafkaDoorSettings(
        Transport transport, ListenerSettings listener, int workers, int workersWaitingMax, Duration topicWaitMax) {

    /**
     * @param own the block {@code akkord.kafka}
     * @param broker the settings at the node's start
     * @param now the current settings, for those that are dynamic
     */
    public static KafkaDoorSettings of(Config own, BrokerSettings broker, Supplier<BrokerSettings> now) {
        ConnectionSettings connection = new ConnectionSettings(
                broker.requestBytesMax(),
                own.getInt("request-elements-max"),
                own.getInt("requests-under-way-max"),
                own.getBytes("request-bytes-under-way-max"),
                own.getBytes("region-bytes-unsent-max"),
                own.getBytes("region-bytes-min").intValue(),
                own.getDuration("request-receive-timeout"),
                Duration.ofMillis(broker.number("connections.max.idle.ms")));
        ListenerSettings listener = new ListenerSettings(
                own.getInt("event-loops"),
                broker.integer("socket.listen.backlog.size"),
                broker.integer("socket.send.buffer.bytes"),
                broker.integer("socket.receive.buffer.bytes"),
                () -> ConnectionCounts.of(now.get()),
                own.getBytes("partial-request-bytes-max"),
                own.getDuration("partial-request-stalled-after"),
                own.getBytes("unsent-answer-bytes-max"),
                own.getDuration("drain-timeout"),
                connection);
        return new KafkaDoorSettings(
                Transport.of(own.getString("transport")),
                listener,
                own.getInt("workers"),
                own.getInt("workers-waiting-max"),
                own.getDuration("topic-wait-max"));
    }
}
