package akkord.protocol.engine.duckdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The forms that a JSON text has as PostgreSQL's {@code jsonb}. */
enum Jsonb {
    /** The text that PostgreSQL prints. */
    TEXT,
    /** That text without trailing zeros in its numbers, so that equal values have equal texts. */
    TRIMMED,
    /** A text that compares as the value does. Its first character ranks null, strings, numbers, booleans, arrays and objects. */
    SORT_KEY;

    private static final int SCALE_MAX = 131_072;
    private static final HexFormat HEX = HexFormat.of();
    private static final Comparator<byte[]> NAME_ORDER =
            Comparator.<byte[]>comparingInt(name -> name.length).thenComparing(Arrays::compareUnsigned);

    String of(String json) {
        try (JsonParser parser = JsonText.JSON.createParser(json)) {
            parser.nextToken();
            return value(parser);
        } catch (IOException malformed) {
            throw new IllegalArgumentException("malformed JSON", malformed);
        }
    }

    /** The operator {@code ||} for two values in the form {@link #TEXT}: it merges objects, and joins anything else as arrays. */
    static String concatenate(String left, String right) {
        boolean areObjects = left.startsWith("{") && right.startsWith("{");
        String members = Stream.of(left, right)
                .map(value -> areObjects || value.startsWith("[") ? value.substring(1, value.length() - 1) : value)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
        return areObjects ? TEXT.of("{" + members + "}") : "[" + members + "]";
    }

    /** The containment operator for two values in the form {@link #TRIMMED}. Only the outermost array contains a bare scalar. */
    static boolean contains(String whole, String part) {
        return includes(whole, whole.startsWith("[") && JsonText.isScalar(part) ? "[" + part + "]" : part);
    }

    private static boolean includes(String whole, String part) {
        if (JsonText.isScalar(part) || whole.charAt(0) != part.charAt(0)) return whole.equals(part);
        List<JsonText.Member> members = JsonText.members(whole);
        return JsonText.members(part).stream().allMatch(wanted -> members.stream()
                .anyMatch(member -> (part.startsWith("[") || member.key().equals(wanted.key()))
                        && includes(member.json(), wanted.json())));
    }

    private String value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> array(parser);
            case VALUE_STRING -> string(parser.getText());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getDecimalValue());
            case VALUE_NULL -> this != SORT_KEY ? "null" : "1";
            default -> (this != SORT_KEY ? "" : "4") + parser.getText();
        };
    }

    private String object(JsonParser parser) throws IOException {
        Map<byte[], String> fields = new TreeMap<>(NAME_ORDER);
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            fields.put(name.getBytes(UTF_8), string(name) + ": " + value(parser));
        }
        return (this != SORT_KEY ? "{" : "6" + HEX.toHexDigits(fields.size())) + String.join(", ", fields.values())
                + "}";
    }

    private String array(JsonParser parser) throws IOException {
        List<String> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) elements.add(value(parser));
        // PostgreSQL sorts an empty array before null, unless it is nested.
        if (this == SORT_KEY && elements.isEmpty() && parser.getParsingContext().inRoot()) return "0";
        return (this != SORT_KEY ? "[" : "5" + HEX.toHexDigits(elements.size())) + String.join(", ", elements) + "]";
    }

    String string(String text) {
        if (this == SORT_KEY) return "2" + HEX.formatHex(text.getBytes(UTF_8)) + " ";
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().forEach(character -> {
            int escape = "\"\\\b\f\n\r\t".indexOf(character);
            if (escape >= 0) quoted.append('\\').append("\"\\bfnrt".charAt(escape));
            else if (character < ' ') quoted.append("\\u").append(HEX.toHexDigits((char) character));
            else quoted.append((char) character);
        });
        return quoted.append('"').toString();
    }

    private String number(BigDecimal number) {
        if (Math.abs((long) number.scale()) > SCALE_MAX)
            throw new IllegalArgumentException("a number is out of range for jsonb");
        if (this == TEXT) return number.toPlainString();
        if (this == TRIMMED) return number.stripTrailingZeros().toPlainString();
        if (number.signum() == 0) return "31";
        String magnitude = HEX.toHexDigits(SCALE_MAX + number.precision() - number.scale())
                + number.abs().stripTrailingZeros().unscaledValue() + " ";
        if (number.signum() > 0) return "32" + magnitude;
        StringBuilder descending = new StringBuilder("30");
        magnitude.chars().forEach(character -> descending.append((char) (' ' + '~' - character)));
        return descending.toString();
    }
}
