package akkord.protocol.security.authentication;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * Limits on the resources that unauthenticated clients may use; see {@code akkord.authentication} in reference.conf.
 */
public record AuthenticationBounds(
        Duration timeout, int connectionsMax, int requestBytesMax, int waitingMax, Duration jwksTimeout) {

    /** For a listener without authentication. */
    public static final AuthenticationBounds UNUSED = new AuthenticationBounds(Duration.ZERO, 0, 0, 0, Duration.ZERO);

    /** @param config the whole configuration of the node */
    public static AuthenticationBounds of(Config config) {
        Config own = config.getConfig("akkord.authentication");
        return new AuthenticationBounds(
                own.getDuration("timeout"),
                own.getInt("connections-max"),
                own.getBytes("request-bytes-max").intValue(),
                own.getInt("waiting-max"),
                own.getDuration("jwks-timeout"));
    }
}
