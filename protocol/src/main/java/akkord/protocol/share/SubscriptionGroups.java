package akkord.protocol.share;

import akkord.protocol.config.GroupConfig;

/**
 * The share groups that store durable subscriptions of messaging protocols. Their clients take many messages ahead and may hold one
 * for hours, so Kafka's defaults would drop or block messages. Such a group has no delivery limit unless it sets one, and only its
 * unfinished records count against the limit of record locks.
 */
public final class SubscriptionGroups {

    public static final String PREFIX = "subscription:";

    /** The greatest delivery count that Kafka's protocol can carry. */
    public static final int DELIVERIES_MAX = Short.MAX_VALUE;

    private static final String ISOLATION = "share.isolation.level";

    private SubscriptionGroups() {}

    /** Whether a share group gets the records of open and aborted transactions. A subscription does only if it has set that itself. */
    public static boolean readsUncommitted(String group, GroupConfig config) {
        return (!includes(group) || config.own().containsKey(ISOLATION))
                && config.text(ISOLATION).equals("read_uncommitted");
    }

    public static boolean includes(String group) {
        return group.startsWith(PREFIX);
    }
}
