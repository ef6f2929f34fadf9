package akkord.protocol.services.exchange.routing;

import com.typesafe.config.Config;
import java.time.Duration;

/** Meaning and defaults in {@code reference.conf} under {@code akkord.exchanges}. */
record ExchangeSettings(
        Duration lease,
        Duration requestTimeout,
        long transactionBytesMax,
        long diskFreeBytesMin,
        Duration alarmInterval) {

    static ExchangeSettings from(Config root) {
        Config config = root.getConfig("akkord.exchanges");
        return new ExchangeSettings(
                config.getDuration("lease"),
                config.getDuration("request-timeout"),
                config.getBytes("transaction-size-max"),
                config.getBytes("disk-free-min"),
                config.getDuration("alarm-interval"));
    }
}
