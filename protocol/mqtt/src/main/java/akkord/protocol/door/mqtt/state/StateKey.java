package akkord.protocol.door.mqtt.state;

import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.MqttRule;
import com.google.protobuf.MessageLite;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * A key of the state topic, written as its three parts with U+0000 between them, which no MQTT string contains.
 *
 * @param name a client id, a filter, or a node's id
 * @param qualifier a connection's token, a route's topic, or a rule's principal; otherwise empty
 */
public record StateKey(Kind kind, String name, String qualifier) {

    /** The stored form is the name in lower case. */
    public enum Kind {
        PRESENCE,
        SESSION,
        ROUTE,
        RULE,
        NODE,
        SHARE,
        RETAINED,
        CHANGES,
        LAYOUT,
        FORWARDED,
        PARTITIONS,
        RESTORED;

        private final String stored = name().toLowerCase(Locale.ROOT);
    }

    private static final Kind[] KINDS = Kind.values();

    /** The shards are open for use. The value is the position at which their retained messages begin to follow the routed topics. */
    public static final StateKey SPREAD = new StateKey(Kind.LAYOUT, "spread", "");

    /** A routed topic has had so many partitions. */
    public static StateKey partitionCount(int count) {
        return new StateKey(Kind.PARTITIONS, Integer.toString(count), "");
    }

    /** The value has the topic's present id, and the ends of the records that it has from the former cluster. */
    public static StateKey restored(TopicId former) {
        return new StateKey(Kind.RESTORED, former.toString(), "");
    }

    public static StateKey presence(String clientId, long token) {
        return new StateKey(Kind.PRESENCE, clientId, HexFormat.of().toHexDigits(token));
    }

    public static StateKey session(String clientId, long token) {
        return new StateKey(Kind.SESSION, clientId, HexFormat.of().toHexDigits(token));
    }

    public static StateKey changes(String clientId, long token) {
        return new StateKey(Kind.CHANGES, clientId, HexFormat.of().toHexDigits(token));
    }

    public static StateKey route(String filter, String topic) {
        return new StateKey(Kind.ROUTE, filter, topic);
    }

    public static StateKey rule(MqttRule rule) {
        return new StateKey(Kind.RULE, rule.getFilter(), rule.getPrincipal());
    }

    public static StateKey node(int id) {
        return new StateKey(Kind.NODE, Integer.toString(id), "");
    }

    public static StateKey share(String sharedFilter) {
        return new StateKey(Kind.SHARE, sharedFilter, "");
    }

    /** The position in the routed topics up to which a shard's retained messages are saved. */
    public static StateKey retainedPosition(int shard) {
        return new StateKey(Kind.RETAINED, Integer.toString(shard), "");
    }

    /** A position up to which records have been forwarded to the bindings of {@code amq.topic}. */
    public static StateKey forwarded(String name) {
        return new StateKey(Kind.FORWARDED, name, "");
    }

    /** Empty for a key of a kind that this version does not know. */
    public static Optional<StateKey> parse(String text) {
        int first = text.indexOf('\0');
        int second = text.indexOf('\0', first + 1);
        if (second < 0 || text.indexOf('\0', second + 1) >= 0) return Optional.empty();

        for (Kind kind : KINDS)
            if (kind.stored.length() == first && text.startsWith(kind.stored))
                return Optional.of(new StateKey(kind, text.substring(first + 1, second), text.substring(second + 1)));
        return Optional.empty();
    }

    public boolean isOfSession() {
        return kind == Kind.PRESENCE || kind == Kind.SESSION || kind == Kind.CHANGES;
    }

    public String text() {
        return kind.stored + '\0' + name + '\0' + qualifier;
    }

    public StateChange set(MessageLite value) {
        return new StateChange(this, value.toByteString());
    }

    public StateChange delete() {
        return new StateChange(this, null);
    }

    long token() {
        return HexFormat.fromHexDigitsToLong(qualifier);
    }
}
