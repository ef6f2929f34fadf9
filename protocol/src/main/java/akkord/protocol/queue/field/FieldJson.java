package akkord.protocol.queue.field;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists and maps as JSON. Strings, booleans, null, longs, lists and maps have JSON's own form. Any other value is an object with one
 * member that names its type, as in {@code {"$int":"5"}}. A map that would look like such an object is wrapped in {@code $map}.
 */
final class FieldJson {

    private static final String TAG = "$";
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(2 * FieldTable.DEPTH_MAX + 2)
                    .build())
            .build());

    private FieldJson() {}

    /** The members of maps are sorted, so equal values have equal text. */
    static String write(Object value) {
        return node(value, 0).toString();
    }

    /** @throws IllegalArgumentException if the text is malformed */
    static @Nullable Object read(String text) {
        try {
            return value(JSON.readTree(text));
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException("malformed JSON: " + malformed.getOriginalMessage(), malformed);
        }
    }

    private static JsonNode node(@Nullable Object value, int depth) {
        if (depth > FieldTable.DEPTH_MAX)
            throw new IllegalArgumentException("tables and lists nest at most " + FieldTable.DEPTH_MAX + " deep");
        if (value == null) return NODES.nullNode();
        if (value instanceof String text) return NODES.textNode(text);
        if (value instanceof Boolean flag) return NODES.booleanNode(flag);
        if (value instanceof Long number) return NODES.numberNode(number);
        if (value instanceof List<?> list) {
            ArrayNode array = NODES.arrayNode();
            for (Object each : list) array.add(node(each, depth + 1));
            return array;
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, JsonNode> members = new TreeMap<>();
            map.forEach((name, each) -> members.put(String.valueOf(name), node(each, depth + 1)));
            ObjectNode object = NODES.objectNode().setAll(members);
            return isTagged(object) ? NODES.objectNode().set(TAG + FieldType.MAP.text(), object) : object;
        }
        FieldType type = FieldType.of(value);
        return NODES.objectNode().put(TAG + type.text(), type.format(value));
    }

    private static @Nullable Object value(JsonNode node) {
        if (node.isArray()) {
            List<@Nullable Object> list = new ArrayList<>(node.size());
            for (JsonNode each : node) list.add(value(each));
            return list;
        }
        if (node.isObject()) return isTagged(node) ? tagged(node) : members(node);
        if (node.isBoolean()) return node.booleanValue();
        if (node.isIntegralNumber() && node.canConvertToLong()) return node.longValue();
        if (node.isNumber()) return node.doubleValue();
        return node.textValue();
    }

    private static @Nullable Object tagged(JsonNode node) {
        String tag = node.fieldNames().next();
        FieldType type = FieldType.named(tag.substring(TAG.length()));
        JsonNode content = Objects.requireNonNull(node.get(tag));
        if (type == FieldType.MAP) return members(content);
        return type == null || type == FieldType.LIST ? members(node) : type.parse(content.asText());
    }

    private static Map<String, @Nullable Object> members(JsonNode object) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        object.properties().forEach(member -> map.put(member.getKey(), value(member.getValue())));
        return map;
    }

    private static boolean isTagged(JsonNode object) {
        return object.size() == 1 && object.fieldNames().next().startsWith(TAG);
    }
}
