package akkord.sharding.failover;

import com.typesafe.config.Config;
import java.time.Duration;

/** See {@code akkord.failover} in reference.conf, where every one is explained. */
public record FailoverSettings(
        Duration grace,
        Duration pulseInterval,
        Duration connectTimeout,
        Duration reconnectInterval,
        Duration reportRetry,
        Duration returnDelay) {

    /** From the block {@code akkord.failover}. */
    public static FailoverSettings from(Config failover) {
        return new FailoverSettings(
                failover.getDuration("grace"),
                failover.getDuration("pulse-interval"),
                failover.getDuration("connect-timeout"),
                failover.getDuration("reconnect-interval"),
                failover.getDuration("report-retry"),
                failover.getDuration("return-delay"));
    }

    /**
     * How long a heartbeat confirms this node's partition leaders: the shortest pause after which a peer can suspect the node, and
     * at least two intervals, so that a healthy node renews it in time.
     */
    Duration lease() {
        Duration shortestPause = grace.minus(pulseInterval);
        Duration twoIntervals = pulseInterval.multipliedBy(2);
        return shortestPause.compareTo(twoIntervals) > 0 ? shortestPause : twoIntervals;
    }
}
