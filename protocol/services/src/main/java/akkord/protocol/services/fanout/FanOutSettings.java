package akkord.protocol.services.fanout;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.shared-reader}; reference.conf explains each setting. */
record FanOutSettings(
        long heldBytesMax,
        long inboxBytesMax,
        int fetchBytes,
        int scansMax,
        Duration gatherTime,
        Duration checkInterval,
        Duration orderWaitMax,
        Duration retryAfter) {

    static FanOutSettings from(Config reader) {
        return new FanOutSettings(
                reader.getBytes("held-size-max"),
                reader.getBytes("inbox-size-max"),
                Math.toIntExact(reader.getBytes("fetch-size")),
                reader.getInt("scans-max"),
                reader.getDuration("gather-time"),
                reader.getDuration("check-interval"),
                reader.getDuration("order-wait-max"),
                reader.getDuration("retry-after"));
    }
}
