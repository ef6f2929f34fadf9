package akkord.protocol.services.transaction;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.grpc.transactions}, where each is explained. */
public record TransactionsSettings(
        Duration timeoutDefault, Duration retryAfter, Duration busyMax, Duration readableWithin) {

    public static TransactionsSettings from(Config block) {
        return new TransactionsSettings(
                block.getDuration("timeout-default"),
                block.getDuration("retry-after"),
                block.getDuration("busy-max"),
                block.getDuration("readable-within"));
    }
}
