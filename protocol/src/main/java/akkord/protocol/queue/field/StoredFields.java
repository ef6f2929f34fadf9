package akkord.protocol.queue.field;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.HeaderTypes;
import akkord.protocol.queue.MessageHeaders;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts between {@link MessageFields} and record headers: each value as text, and the types in {@link HeaderTypes}. */
final class StoredFields {

    /** Prefixes an application's header whose name would otherwise mean something else. */
    private static final String ESCAPE = "amqp-header-";

    private static final String ANNOTATION = "amqp-annotation-";
    private static final String PLUGIN_DELAY = "x-delay";

    /** A longer list or map stays text, because parsing takes about 50 times its size. */
    private static final int JSON_BYTES_MAX = 256 << 10;

    private static final Map<String, Property> PROPERTIES = Arrays.stream(Property.values())
            .collect(Collectors.toUnmodifiableMap(Property::header, Function.identity()));

    private static final Map<Property, ByteString> NAMES = new EnumMap<>(Arrays.stream(Property.values())
            .collect(Collectors.toMap(Function.identity(), each -> ByteString.copyFromUtf8(each.header()))));

    /** An application may set these properties as headers of the same name, if its protocol has no field for them. */
    private static final Set<Property> SETTABLE = Set.of(Property.DELAY, Property.DELIVER_AT, Property.EXPIRES_AT);

    /** STOMP stores these beside the headers that queues interpret. */
    private static final Map<String, Property> STOMP_ALIASES =
            Map.of("priority", Property.PRIORITY, "expiration", Property.TTL);

    private static final String STOMP_REPLY_QUEUE = "/reply-queue/";

    private StoredFields() {}

    static List<RecordHeader> write(MessageFields fields) {
        List<RecordHeader> stored = new ArrayList<>();
        Map<String, String> types = new HashMap<>();
        fields.properties().forEach((property, value) -> {
            FieldType type = FieldType.of(value);
            if (property.isOfAnyType() && type != FieldType.STRING) types.put(property.header(), type.text());
            stored.add(new RecordHeader(NAMES.getOrDefault(property, ByteString.EMPTY), bytes(type, value)));
        });
        fields.headers().forEach((name, value) -> add(isReserved(name) ? ESCAPE + name : name, value, stored, types));
        fields.annotations().forEach((name, value) -> add(ANNOTATION + name, value, stored, types));
        if (fields.headers().get(PLUGIN_DELAY) instanceof Number delay
                && delay.longValue() > 0
                && !fields.properties().containsKey(Property.DELAY))
            stored.add(MessageHeaders.of(MessageHeaders.DELAY, Long.toString(delay.longValue())));
        if (!types.isEmpty()) stored.add(HeaderTypes.header(types));
        return stored;
    }

    static MessageFields read(List<RecordHeader> stored) {
        Map<String, String> types = HeaderTypes.of(stored);
        MessageFields fields =
                new MessageFields(new EnumMap<>(Property.class), new LinkedHashMap<>(), new LinkedHashMap<>());
        boolean isDeadLetter = false;
        boolean hasAlias = false;
        for (RecordHeader header : stored) {
            String name = header.name().toStringUtf8();
            isDeadLetter |= name.equals(MessageHeaders.DEATHS);
            if (name.equals(MessageHeaders.TYPES) || name.equals(MessageHeaders.DEATHS)) continue;
            FieldType type = FieldType.named(types.getOrDefault(name, ""));
            if (readProperty(name, type, header.value(), fields)) continue;
            hasAlias |= STOMP_ALIASES.containsKey(name);
            Object value = value(type, header.value());
            if (name.startsWith(ANNOTATION)) fields.annotations().put(name.substring(ANNOTATION.length()), value);
            else fields.headers().put(name.startsWith(ESCAPE) ? name.substring(ESCAPE.length()) : name, value);
        }
        if (hasAlias)
            STOMP_ALIASES.forEach((alias, property) -> {
                if (fields.properties().containsKey(property)) fields.headers().remove(alias);
            });
        if (isDeadLetter) addDeaths(Deaths.of(stored), fields.headers());
        return fields;
    }

    private static boolean isReserved(String name) {
        Property property = PROPERTIES.get(name);
        return (property != null && !SETTABLE.contains(property))
                || STOMP_ALIASES.containsKey(name)
                || name.equals(MessageHeaders.TYPES)
                || name.equals(MessageHeaders.DEATHS)
                || name.startsWith(ESCAPE)
                || name.startsWith(ANNOTATION);
    }

    private static void add(String name, @Nullable Object value, List<RecordHeader> stored, Map<String, String> types) {
        FieldType type = FieldType.of(value);
        if (type != FieldType.STRING && value != null) types.put(name, type.text());
        stored.add(new RecordHeader(ByteString.copyFromUtf8(name), value == null ? null : bytes(type, value)));
    }

    private static ByteString bytes(FieldType type, Object value) {
        return value instanceof ByteString binary ? binary : ByteString.copyFromUtf8(type.format(value));
    }

    private static boolean readProperty(
            String name, @Nullable FieldType storedType, @Nullable ByteString bytes, MessageFields into) {
        Property property = PROPERTIES.get(name);
        if (property == null) return false;
        Object value = value(property.isOfAnyType() ? storedType : property.type(), bytes);
        if (value == null || !(property.isOfAnyType() || FieldType.of(value) == property.type())) return false;
        if (property == Property.PRIORITY) value = Math.max(0, Math.min(255, (Integer) value));
        if (property == Property.REPLY_TO && value instanceof String to && to.startsWith(STOMP_REPLY_QUEUE))
            value = to.substring(STOMP_REPLY_QUEUE.length());
        into.properties().put(property, value);
        return true;
    }

    private static @Nullable Object value(@Nullable FieldType type, @Nullable ByteString bytes) {
        if (bytes == null || type == FieldType.BINARY || !bytes.isValidUtf8()) return bytes;
        String text = bytes.toStringUtf8();
        if (type == null || bytes.size() > JSON_BYTES_MAX) return text;
        try {
            return type.parse(text);
        } catch (IllegalArgumentException malformed) {
            return text;
        }
    }

    private static void addDeaths(List<Deaths.Death> deaths, Map<String, @Nullable Object> headers) {
        if (deaths.isEmpty()) return;
        headers.put("x-death", deaths.stream().map(StoredFields::table).toList());
        Deaths.Death first = deaths.get(0);
        for (Deaths.Death death : deaths) if (death.timeMillis() <= first.timeMillis()) first = death;
        addSummary("x-first-death-", first, headers);
        addSummary("x-last-death-", deaths.get(0), headers);
    }

    private static void addSummary(String prefix, Deaths.Death death, Map<String, @Nullable Object> headers) {
        headers.put(prefix + "queue", death.queue());
        headers.put(prefix + "reason", death.reason());
        headers.put(prefix + "exchange", death.exchange());
    }

    private static Map<String, Object> table(Deaths.Death death) {
        Map<String, Object> table = new LinkedHashMap<>();
        table.put("count", death.count());
        table.put("reason", death.reason());
        table.put("queue", death.queue());
        table.put("time", Instant.ofEpochMilli(death.timeMillis()));
        table.put("exchange", death.exchange());
        table.put("routing-keys", death.routingKeys().isEmpty() ? List.of(death.queue()) : death.routingKeys());
        if (death.ttlMillis() >= 0) table.put("original-expiration", Long.toString(death.ttlMillis()));
        return table;
    }
}
