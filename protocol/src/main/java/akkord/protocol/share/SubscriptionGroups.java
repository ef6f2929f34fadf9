package akkord.protocol.share;

/**
 * The share groups that store durable subscriptions of messaging protocols. Their clients take many messages ahead and may hold one
 * for hours, so Kafka's defaults would drop or block messages. Such a group has no delivery limit unless it sets one, and only its
 * unfinished records count against the limit of record locks.
 */
public final class SubscriptionGroups {

    public static final String PREFIX = "subscription:";

    /** The greatest delivery count that Kafka's protocol can carry. */
    public static final int DELIVERIES_MAX = Short.MAX_VALUE;

    private SubscriptionGroups() {}

    public static boolean includes(String group) {
        return group.startsWith(PREFIX);
    }
}
