package akkord.protocol.door.http.consumer;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.http.consumers}, where each is explained. */
record ConsumerSettings(
        int instancesMax,
        Duration idleTimeout,
        int waitingMax,
        Duration pollTimeoutDefault,
        Duration pollTimeoutMax,
        int pollBytesMax,
        Duration fetchWaitMax,
        Duration retryAfter,
        Duration checkInterval,
        Duration answerTimeout) {

    static ConsumerSettings from(Config http) {
        Config consumers = http.getConfig("consumers");
        return new ConsumerSettings(
                consumers.getInt("instances-max"),
                consumers.getDuration("idle-timeout"),
                consumers.getInt("waiting-max"),
                consumers.getDuration("poll-timeout-default"),
                consumers.getDuration("poll-timeout-max"),
                Math.toIntExact(consumers.getBytes("poll-size-max")),
                consumers.getDuration("fetch-wait-max"),
                consumers.getDuration("retry-after"),
                consumers.getDuration("check-interval"),
                http.getDuration("answer-timeout"));
    }
}
