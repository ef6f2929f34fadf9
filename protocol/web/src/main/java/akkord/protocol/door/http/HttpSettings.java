package akkord.protocol.door.http;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;

/** The settings in {@code akkord.http} that all routes share; reference.conf explains each. */
record HttpSettings(
        List<String> allowedOrigins,
        int bodyBytesMax,
        Duration bodyTimeout,
        long bodiesBytesMax,
        int elementsMax,
        Duration memoryWaitMax,
        Duration answerTimeout,
        int requestsMax,
        int streamsMax,
        Duration heartbeatInterval,
        int socketInFlightMax) {

    static HttpSettings from(Config http) {
        return new HttpSettings(
                http.getStringList("allowed-origins"),
                (int) Math.min(1 << 30, http.getBytes("body-size-max")),
                http.getDuration("body-timeout"),
                Math.max(http.getBytes("bodies-size-max"), http.getBytes("body-size-max")),
                http.getInt("produce.elements-max"),
                http.getDuration("memory-wait-max"),
                http.getDuration("answer-timeout"),
                http.getInt("requests-max"),
                http.getInt("streams-max"),
                http.getDuration("heartbeat-interval"),
                http.getInt("socket-in-flight-max"));
    }
}
