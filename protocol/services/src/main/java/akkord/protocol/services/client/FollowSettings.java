package akkord.protocol.services.client;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.http.follow}; reference.conf explains each setting. */
record FollowSettings(
        int partitionsMax, int fetchBytes, long readAheadBytes, Duration checkInterval, Duration retryAfter) {

    static FollowSettings from(Config follow) {
        return new FollowSettings(
                follow.getInt("partitions-max"),
                Math.toIntExact(follow.getBytes("fetch-size")),
                follow.getBytes("read-ahead"),
                follow.getDuration("check-interval"),
                follow.getDuration("retry-after"));
    }
}
