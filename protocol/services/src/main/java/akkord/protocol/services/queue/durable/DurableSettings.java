package akkord.protocol.services.queue.durable;

import com.typesafe.config.Config;
import java.time.Duration;

/** Meaning and defaults in {@code reference.conf} under {@code akkord.queue}. */
public record DurableSettings(
        int messageBytesMax,
        int segmentBytes,
        int batchBytes,
        long cacheBytes,
        Duration callTimeout,
        Duration retryPause,
        Duration reportInterval,
        int decompressedBytesMax) {

    /** @param config the block {@code akkord.queue} @param decompressedBytesMax of one batch */
    public static DurableSettings from(Config config, int decompressedBytesMax) {
        return new DurableSettings(
                Math.toIntExact(config.getBytes("message-bytes-max")),
                Math.toIntExact(config.getBytes("segment-bytes")),
                Math.toIntExact(config.getBytes("batch-bytes")),
                config.getBytes("cache-bytes"),
                config.getDuration("call-timeout"),
                config.getDuration("retry-pause"),
                config.getDuration("report-interval"),
                decompressedBytesMax);
    }
}
