package akkord.protocol.door.stomp;

import akkord.protocol.door.stomp.frame.FrameLimits;
import akkord.protocol.door.stomp.subscription.SubscriptionSettings;
import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.stomp} of reference.conf. */
record StompSettings(
        FrameLimits frames,
        SubscriptionSettings subscriptions,
        Duration heartBeatMin,
        int inFlightMax,
        long inFlightBytesMax,
        long transactionBytesMax,
        boolean refusesUnknownHosts) {

    static StompSettings from(Config stomp) {
        return new StompSettings(
                new FrameLimits(
                        Math.toIntExact(stomp.getBytes("headers-size-max")),
                        stomp.getInt("headers-max"),
                        Math.toIntExact(stomp.getBytes("body-size-max"))),
                new SubscriptionSettings(
                        stomp.getInt("subscriptions-max"),
                        Math.max(1, stomp.getInt("prefetch-max")),
                        stomp.getDuration("durable-timeout")),
                stomp.getDuration("heart-beat-min"),
                Math.max(1, stomp.getInt("in-flight-max")),
                Math.max(1, stomp.getBytes("in-flight-size-max")),
                stomp.getBytes("transaction-size-max"),
                stomp.getBoolean("refuse-unknown-hosts"));
    }
}
