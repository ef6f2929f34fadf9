package akkord.protocol.door.kafka.replica;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.net.Transport;
import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The bounds of a node's fetches from its leaders: those that Kafka has too from the block {@code broker}, the others
 * from {@code akkord.replica}.
 *
 * @param partitionBytesMax of one partition in one answer; a larger first batch still comes
 * @param answerBytesMax asked for in one fetch, all told
 * @param partitionsMax named in one request; the others follow in the next one
 * @param bytesMin the leader waits for so much ...
 * @param waitMax ... at most so long
 * @param pauseMin after the first failure
 * @param pauseMax after many
 * @param answerTimeout without an answer for so long, the connection is given up
 * @param gatherMax how long a fetch waits for partitions that are still busy with what they were given last
 * @param throttledBytesPerSecond {@code follower.replication.throttled.rate} of the node's file
 */
public record ReplicaFetchSettings(
        Transport transport,
        int partitionBytesMax,
        int answerBytesMax,
        int partitionsMax,
        int bytesMin,
        Duration waitMax,
        Duration pauseMin,
        Duration pauseMax,
        Duration connectTimeout,
        Duration answerTimeout,
        Duration gatherMax,
        int receiveBufferBytes,
        long throttledBytesPerSecond) {

    /** Twice what one partition takes of a request, its topic's id included: room for all that is said once. */
    private static final int REQUEST_BYTES_PER_PARTITION = 128;

    /** Without a throttle. */
    public ReplicaFetchSettings(
            Transport transport,
            int partitionBytesMax,
            int answerBytesMax,
            int partitionsMax,
            int bytesMin,
            Duration waitMax,
            Duration pauseMin,
            Duration pauseMax,
            Duration connectTimeout,
            Duration answerTimeout,
            Duration gatherMax,
            int receiveBufferBytes) {
        this(
                transport,
                partitionBytesMax,
                answerBytesMax,
                partitionsMax,
                bytesMin,
                waitMax,
                pauseMin,
                pauseMax,
                connectTimeout,
                answerTimeout,
                gatherMax,
                receiveBufferBytes,
                Long.MAX_VALUE);
    }

    /** @param config the whole configuration of the node */
    public static ReplicaFetchSettings of(Config config, BrokerSettings broker) {
        Config own = config.getConfig("akkord.replica");
        Duration pauseMax = Duration.ofMillis(broker.integer("replica.fetch.backoff.ms"));
        Duration pauseMin = own.getDuration("fetch-pause-min");
        return new ReplicaFetchSettings(
                Transport.of(config.getString("akkord.kafka.transport")),
                broker.integer("replica.fetch.max.bytes"),
                broker.integer("replica.fetch.response.max.bytes"),
                // the leader holds a request against its own limit, which is mostly the same
                Math.max(1, broker.requestBytesMax() / REQUEST_BYTES_PER_PARTITION),
                broker.integer("replica.fetch.min.bytes"),
                Duration.ofMillis(broker.integer("replica.fetch.wait.max.ms")),
                pauseMin.compareTo(pauseMax) < 0 ? pauseMin : pauseMax,
                pauseMax,
                own.getDuration("connect-timeout"),
                Duration.ofMillis(broker.integer("replica.socket.timeout.ms")),
                own.getDuration("gather-max"),
                broker.integer("replica.socket.receive.buffer.bytes"),
                broker.number("follower.replication.throttled.rate"));
    }
}
