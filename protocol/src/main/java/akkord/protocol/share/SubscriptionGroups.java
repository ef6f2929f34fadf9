package akkord.protocol.share;

import akkord.protocol.config.GroupConfig;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The share groups that store durable subscriptions of messaging protocols. Their clients take many messages ahead and may hold one
 * for hours, so Kafka's defaults would drop or block messages. Such a group has no delivery limit or retry pause unless it sets one, and only its
 * unfinished records count against the limit of record locks.
 */
public final class SubscriptionGroups {

    public static final String PREFIX = "subscription:";

    /** Begins the names of the groups that forward a topic to an exchange. */
    public static final String FORWARDER_PREFIX = PREFIX + "exchange:";

    private static final Pattern FORWARDER = Pattern.compile(FORWARDER_PREFIX + "[0-9a-f]{1,16}");

    /** A forwarder's pause after a record's first failure, and its longest pause. */
    private static final long RETRY_MILLIS = 1_000;

    private static final long RETRY_MILLIS_MAX = 8_000;

    /** The greatest delivery count that Kafka's protocol can carry. */
    public static final int DELIVERIES_MAX = Short.MAX_VALUE;

    private static final String RETRY = "akkord.share.retry.ms";

    private SubscriptionGroups() {}

    public static boolean includes(String group) {
        return group.startsWith(PREFIX);
    }

    public static long retryMillis(String group, GroupConfig config) {
        if (FORWARDER.matcher(group).matches()) return RETRY_MILLIS;
        return includes(group) && !config.own().containsKey(RETRY) ? 0 : config.number(RETRY);
    }

    /** By default a share group's first retry has no pause, so that the records of a worker that has stopped go to another at once. */
    public static int retriesWithoutPause(String group, GroupConfig config) {
        return includes(group) || config.own().containsKey(RETRY) ? 0 : 1;
    }

    public static long retryMillisMax(String group, GroupConfig config) {
        return FORWARDER.matcher(group).matches() ? RETRY_MILLIS_MAX : config.number("akkord.share.retry.max.ms");
    }

    /** Returns the number in the name of a forwarder's group; empty for any other name. */
    public static OptionalLong forwarderNumber(String group) {
        return FORWARDER.matcher(group).matches()
                ? OptionalLong.of(Long.parseUnsignedLong(group.substring(FORWARDER_PREFIX.length()), 16))
                : OptionalLong.empty();
    }
}
