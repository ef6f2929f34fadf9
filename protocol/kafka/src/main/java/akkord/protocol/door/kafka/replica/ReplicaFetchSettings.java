package akkord.protocol.door.kafka.replica;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.net.Transport;
import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The limits of a node's replica fetches. Those that Kafka also has come from the block {@code broker}, the rest from
 * {@code akkord.replica}.
 *
 * @param partitionBytesMax for one partition in one response; a larger first batch is still sent
 * @param answerBytesMax for a whole response
 * @param partitionsMax partitions in one request; the others follow in the next
 * @param bytesMin the bytes that the leader waits for
 * @param waitMax how long the leader waits for {@code bytesMin}
 * @param pauseMin the backoff after the first failure
 * @param pauseMax the longest backoff
 * @param answerTimeout the connection is closed if a response takes longer
 * @param gatherMax how long a fetch waits for partitions that are still appending the previous response
 * @param throttledBytesPerSecond {@code follower.replication.throttled.rate} from the node's file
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

    /** Twice a partition's size in a request, with its topic id, which leaves room for the request's fixed fields. */
    private static final int REQUEST_BYTES_PER_PARTITION = 128;

    /** @param config the whole configuration of the node */
    public static ReplicaFetchSettings of(Config config, BrokerSettings broker) {
        Config own = config.getConfig("akkord.replica");
        Duration pauseMax = Duration.ofMillis(broker.integer("replica.fetch.backoff.ms"));
        Duration pauseMin = own.getDuration("fetch-pause-min");
        return new ReplicaFetchSettings(
                Transport.of(config.getString("akkord.kafka.transport")),
                broker.integer("replica.fetch.max.bytes"),
                broker.integer("replica.fetch.response.max.bytes"),
                // The leader checks a request against its own limit, which is usually the same.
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
