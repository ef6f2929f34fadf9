package akkord.protocol.door.stomp.subscription;

import java.time.Duration;

/** The limits of one connection's subscriptions; see {@code akkord.stomp} in reference.conf. */
public record SubscriptionSettings(int subscriptionsMax, int prefetchMax, Duration durableTimeout) {}
