package akkord.protocol.schemas.limits;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.SchemaLimits;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Utf8;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Reads one JSON document in UTF-8 into a tree. Numbers stay exact, and a name may occur once in an object. */
public final class JsonInput {

    /** Arithmetic on a number such as 1e999999999 would compute all its digits. */
    public static final int EXPONENT_MAX = 1000;

    private static final int QUOTED_CHARS_MAX = 60;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private final JsonParser in;
    private final String depthSetting;
    private final int depthMax;
    private final int valuesMax;
    private int values;

    private JsonInput(JsonParser in, String depthSetting, int depthMax, int valuesMax) {
        this.in = in;
        this.depthSetting = depthSetting;
        this.depthMax = depthMax;
        this.valuesMax = valuesMax;
    }

    /** @throws InvalidPayloadException if it is not JSON or exceeds a limit */
    public static JsonNode payload(byte[] json, SchemaLimits limits) {
        if (json.length > limits.decodedBytesMax())
            throw new InvalidPayloadException("the JSON has " + json.length + " bytes; "
                    + SchemaLimits.limit("max-decoded-size", limits.decodedBytesMax()));
        return read(json, "max-payload-depth", limits.payloadDepthMax(), limits.jsonValuesMax());
    }

    /** @throws InvalidSchemaException if it is not JSON or exceeds a limit */
    public static JsonNode schema(String text, SchemaLimits limits) {
        try {
            return read(text.getBytes(UTF_8), "max-schema-depth", limits.schemaDepthMax(), limits.jsonValuesMax());
        } catch (InvalidPayloadException wrong) {
            throw new InvalidSchemaException("The schema cannot be read: " + wrong.getMessage() + ".");
        }
    }

    public static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    /** A copy in which the members of all objects are ordered by name. */
    public static JsonNode sorted(JsonNode node) {
        if (node.isArray()) {
            ArrayNode array = NODES.arrayNode();
            node.forEach(element -> array.add(sorted(element)));
            return array;
        }
        if (!node.isObject()) return node;
        Map<String, JsonNode> members = new TreeMap<>();
        node.properties().forEach(member -> members.put(member.getKey(), sorted(member.getValue())));
        return new ObjectNode(NODES, members);
    }

    /** The refusal of a value that has the wrong type or range. */
    public static InvalidPayloadException expected(String wanted, JsonNode found) {
        return new InvalidPayloadException("expected " + wanted + ", found " + describe(found));
    }

    /** A short form of a value, for a message. */
    public static String describe(JsonNode value) {
        if (value.isContainerNode()) return value.isArray() ? "an array" : "an object";
        String text = value.toString();
        return text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "...";
    }

    private static JsonNode read(byte[] json, String depthSetting, int depthMax, int valuesMax) {
        if (!Utf8.isWellFormed(json)) throw new InvalidPayloadException("it is not JSON: the bytes are not UTF-8");
        try (JsonParser in = PARSERS.createParser(json)) {
            if (in.nextToken() == null) throw new InvalidPayloadException("it is not JSON: it is empty");
            JsonNode document = new JsonInput(in, depthSetting, depthMax, valuesMax).value(0);
            if (in.nextToken() != null) throw new InvalidPayloadException("it is not JSON: a second value follows");
            return document;
        } catch (JsonProcessingException malformed) {
            throw new InvalidPayloadException("it is not JSON: " + reason(malformed));
        } catch (NumberFormatException overflow) {
            throw exponentTooLarge();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static String reason(JsonProcessingException malformed) {
        String first = malformed.getOriginalMessage().split(" \\(start marker| \\(for |\n", 2)[0];
        JsonLocation at = malformed.getLocation();
        return at == null ? first : first + " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")";
    }

    private JsonNode value(int depth) throws IOException {
        if (++values > valuesMax)
            throw new InvalidPayloadException(
                    "the JSON has too many values; " + SchemaLimits.limit("max-json-values", valuesMax));
        JsonToken token = in.currentToken();
        if (token.isStructStart() && depth >= depthMax)
            throw new InvalidPayloadException(
                    "the JSON is nested too deeply; " + SchemaLimits.limit(depthSetting, depthMax));
        return switch (token) {
            case START_OBJECT -> object(depth + 1);
            case START_ARRAY -> array(depth + 1);
            case VALUE_STRING -> NODES.textNode(in.getText());
            case VALUE_NUMBER_INT -> integer();
            case VALUE_NUMBER_FLOAT -> fraction();
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(token == JsonToken.VALUE_TRUE);
            default -> NODES.nullNode();
        };
    }

    private JsonNode object(int depth) throws IOException {
        ObjectNode object = NODES.objectNode();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            in.nextToken();
            if (object.replace(name, value(depth)) != null)
                throw new InvalidPayloadException(
                        "an object has the name " + describe(NODES.textNode(name)) + " twice");
        }
        return object;
    }

    private JsonNode array(int depth) throws IOException {
        ArrayNode array = NODES.arrayNode();
        while (in.nextToken() != JsonToken.END_ARRAY) array.add(value(depth));
        return array;
    }

    private JsonNode integer() throws IOException {
        return switch (in.getNumberType()) {
            case INT -> NODES.numberNode(in.getIntValue());
            case LONG -> NODES.numberNode(in.getLongValue());
            default -> NODES.numberNode(in.getBigIntegerValue());
        };
    }

    private JsonNode fraction() throws IOException {
        BigDecimal number = in.getDecimalValue();
        if (Math.abs((long) number.scale()) > EXPONENT_MAX) throw exponentTooLarge();
        boolean isNegativeZero = number.signum() == 0 && in.getText().startsWith("-");
        return isNegativeZero ? NODES.numberNode(-0.0) : DecimalNode.valueOf(number);
    }

    private static InvalidPayloadException exponentTooLarge() {
        return new InvalidPayloadException("a number has an exponent beyond " + EXPONENT_MAX);
    }
}
