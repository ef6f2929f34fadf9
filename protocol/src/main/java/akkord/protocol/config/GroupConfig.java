package akkord.protocol.config;

import akkord.protocol.order.OrderBy;
import java.util.List;
import java.util.Map;

/**
 * The settings of one group: its own, over those of the node that reads them. A value outside the node's current bounds
 * is clamped to them.
 *
 * @param own valid by {@link GroupConfigSchema#validate} when they were set
 */
public record GroupConfig(Map<String, String> own, BrokerSettings node) {
    public static final String ORDER_BY = "akkord.share.order.by";
    public static final String AT_DELIVERY_LIMIT = "akkord.share.order.at.delivery.limit";

    /** The principal whose durable subscription the group is. */
    public static final String OWNER = "akkord.owner";

    public OrderBy orderBy() {
        return own.containsKey(ORDER_BY) ? new OrderBy(text(ORDER_BY)) : OrderBy.NONE;
    }

    /** Whether a record at the delivery limit blocks its ordering key. */
    public boolean holdsKeys() {
        return text(AT_DELIVERY_LIMIT).equals("hold");
    }

    /** Whether a share group gets the records of open and aborted transactions. */
    public boolean readsUncommitted() {
        return text("share.isolation.level").equals("read_uncommitted");
    }

    /** The whole number under {@code name}. */
    public int integer(String name) {
        int value = ((Number) value(name)).intValue();
        return own.containsKey(name) ? GroupBounds.clamped(name, value, node) : value;
    }

    /** The long under {@code name}, which has no bounds. */
    public long number(String name) {
        return ((Number) value(name)).longValue();
    }

    public boolean flag(String name) {
        return (Boolean) value(name);
    }

    public String text(String name) {
        return (String) value(name);
    }

    /** The names under {@code name}. */
    public List<String> list(String name) {
        return ((List<?>) value(name)).stream().map(String::valueOf).toList();
    }

    private Object value(String name) {
        ConfigKey key = GroupConfigSchema.key(name)
                .orElseThrow(() -> new IllegalArgumentException("no setting of a group is called " + name));
        return key.parse(String.valueOf(GroupConfigSchema.effectiveText(key, own, node)));
    }
}
