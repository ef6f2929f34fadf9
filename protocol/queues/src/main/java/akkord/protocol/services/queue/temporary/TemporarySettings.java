package akkord.protocol.services.queue.temporary;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The block {@code akkord.temporary-queues}.
 *
 * @param answerTicks the timeout, in ticks. A pause of this process delays the ticks, so it causes no timeout
 * @param partBytesMax the largest gRPC message between nodes
 */
record TemporarySettings(
        long queueBytesMax,
        long smallQueueBytesMax,
        long deliveryBytesMax,
        Duration tickInterval,
        long answerTicks,
        int locationsMax,
        long backlogBytesMax,
        int partBytesMax) {

    private static final long PART_BYTES_MAX = 256 << 10;

    static TemporarySettings from(Config root) {
        Config own = root.getConfig("akkord.temporary-queues");
        Duration tick =
                Duration.ofMillis(Math.max(1, own.getDuration("tick-interval").toMillis()));
        return new TemporarySettings(
                own.getBytes("queue-size-max"),
                own.getBytes("small-queue-size-max"),
                Math.max(1, own.getBytes("delivery-size-max")),
                tick,
                Math.max(1, own.getDuration("answer-timeout").dividedBy(tick)),
                own.getInt("locations-max"),
                own.getBytes("stream-backlog-max"),
                (int) Math.max(1, Math.min(PART_BYTES_MAX, root.getBytes("akkord.grpc.max-message-size") / 2)));
    }
}
