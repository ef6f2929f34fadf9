package akkord.protocol.door.stomp;

import akkord.protocol.door.stomp.frame.FrameLimits;
import akkord.protocol.door.stomp.subscription.SubscriptionSettings;
import akkord.protocol.security.Hosts;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The block {@code akkord.stomp} of reference.conf. */
record StompSettings(
        FrameLimits frames,
        SubscriptionSettings subscriptions,
        Duration heartBeatMin,
        int inFlightMax,
        long inFlightBytesMax,
        long transactionBytesMax,
        boolean refusesUnknownHosts,
        List<String> nodeNames) {

    /** @param root the whole configuration of the node */
    static StompSettings from(Config root, String advertisedHost) {
        Config stomp = root.getConfig("akkord.stomp");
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
                stomp.getBoolean("refuse-unknown-hosts"),
                Stream.concat(
                                Stream.of("localhost", advertisedHost),
                                root.getStringList("akkord.http.allowed-hosts").stream())
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList());
    }

    /** Whether CONNECT's header {@code host} is an IP address or a name of this node, with or without a port. */
    boolean isNodesName(String header) {
        String name = Hosts.address(header) != null
                ? header
                : header.toLowerCase(Locale.ROOT).replaceAll(":\\d+$|[\\[\\]]", "");
        return Hosts.address(name) != null
                || nodeNames.stream().anyMatch(own -> own.startsWith(".") ? name.endsWith(own) : name.equals(own));
    }
}
