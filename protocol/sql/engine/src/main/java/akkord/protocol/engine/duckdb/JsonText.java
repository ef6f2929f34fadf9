package akkord.protocol.engine.duckdb;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Takes parts out of JSON as they are written. DuckDB's own functions would round each number to a double. */
final class JsonText {
    static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private static final Pattern LONG_FRACTION = Pattern.compile("(?<![\\w\".])(?=[\\d.]{17})\\d{1,300}\\.\\d{1,300}");

    /** A field of an object, or an element of an array with its index as the key. */
    record Member(String key, String json) {
        boolean isNull() {
            return json.equals("null");
        }
    }

    private JsonText() {}

    /** Returns the members as they are written, also those with a repeated key. A scalar has none. */
    static List<Member> members(String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            List<Member> members = new ArrayList<>();
            if (parser.nextToken() == JsonToken.START_ARRAY)
                for (String element : elements(parser, json))
                    members.add(new Member(Integer.toString(members.size()), element));
            else
                for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                    parser.nextToken();
                    members.add(new Member(name, raw(parser, json)));
                }
            return members;
        } catch (IOException malformed) {
            throw new IllegalArgumentException("malformed JSON", malformed);
        }
    }

    static boolean isScalar(String json) {
        return !json.startsWith("{") && !json.startsWith("[");
    }

    /** Returns the rows of {@code json_each} as an array of pairs of strings. A scalar is one row without a key, as in DuckDB. */
    static String each(String json) {
        ArrayNode rows = Trees.object().arrayNode();
        if (isScalar(json)) rows.addArray().addNull().add(json);
        for (Member member : members(json)) rows.addArray().add(member.key()).add(member.json());
        return Trees.write(rows);
    }

    /** Drops the fields whose value is null, and all white space. */
    static String withoutNulls(String json) {
        if (isScalar(json))
            return json.startsWith("\"") ? quoted(Trees.read(json).asText()) : json;
        boolean isArray = json.startsWith("[");
        StringJoiner kept = isArray ? new StringJoiner(",", "[", "]") : new StringJoiner(",", "{", "}");
        for (Member member : members(json))
            if (isArray) kept.add(withoutNulls(member.json()));
            else if (!member.isNull()) kept.add(quoted(member.key()) + ":" + withoutNulls(member.json()));
        return kept.toString();
    }

    /** Returns a JSON string with PostgreSQL's escapes. */
    static String quoted(String text) {
        return Jsonb.TEXT.string(text);
    }

    /** Whether the text has a number with a fraction that a double would round. */
    static boolean hasLongNumber(String json) {
        return LONG_FRACTION
                .matcher(json)
                .results()
                .map(number -> new BigDecimal(number.group()))
                .anyMatch(number -> number.compareTo(BigDecimal.valueOf(number.doubleValue())) != 0);
    }

    /** @param step {@code .} and a field's name, or {@code #} and an index, which counts from the end if it is negative, or {@code ?} and a number that may be either */
    static @Nullable String member(String json, String step) {
        try (JsonParser parser = JSON.createParser(json)) {
            JsonToken first = parser.nextToken();
            if (step.startsWith("#") || (step.startsWith("?") && first == JsonToken.START_ARRAY)) {
                if (first != JsonToken.START_ARRAY) return null;
                List<String> elements = elements(parser, json);
                long index = Long.parseLong(step.substring(1));
                if (index < 0) index += elements.size();
                return index >= 0 && index < elements.size() ? elements.get((int) index) : null;
            }
            if (first != JsonToken.START_OBJECT) return null;
            String wanted = step.substring(1);
            String found = null;
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (name.equals(wanted)) found = raw(parser, json);
                else parser.skipChildren();
            }
            return found;
        } catch (IOException malformed) {
            throw new IllegalArgumentException("malformed JSON", malformed);
        }
    }

    /** An array of strings, each of which is an element's JSON. */
    static String elements(String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_ARRAY)
                throw new IllegalArgumentException("cannot take the elements of JSON that is not an array");
            ArrayNode texts = Trees.object().arrayNode();
            elements(parser, json).forEach(texts::add);
            return Trees.write(texts);
        } catch (IOException malformed) {
            throw new IllegalArgumentException("malformed JSON", malformed);
        }
    }

    /** Writes an array or an object as PostgreSQL's constructors do. @param values an array of strings, each with an argument's JSON */
    static String build(String values, String kind) {
        List<String> parts = new ArrayList<>();
        Trees.read(values).forEach(value -> parts.add(value.asText()));
        if (kind.equals("array")) return "[" + String.join(", ", parts) + "]";
        StringJoiner object = new StringJoiner(", ", "{", "}");
        for (int i = 0; i < parts.size(); i += 2) {
            String key = parts.get(i);
            if (i + 1 == parts.size() || "n[{".indexOf(key.charAt(0)) >= 0)
                throw new IllegalArgumentException(
                        "an object needs pairs of a key and a value, and each key must be a text or a number");
            object.add((key.startsWith("\"") ? key : '"' + key + '"') + " : " + parts.get(i + 1));
        }
        return object.toString();
    }

    /** A string without its quotes and escapes, null for JSON's null, and any other value unchanged. */
    static @Nullable String unquoted(String json) {
        return json.equals("null")
                ? null
                : json.startsWith("\"") ? Trees.read(json).asText() : json;
    }

    private static List<String> elements(JsonParser parser, String json) throws IOException {
        List<String> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) elements.add(raw(parser, json));
        return elements;
    }

    private static String raw(JsonParser value, String json) throws IOException {
        if (!value.currentToken().isStructStart() && !value.hasToken(JsonToken.VALUE_STRING)) return value.getText();
        int start = (int) value.currentTokenLocation().getCharOffset();
        value.skipChildren().finishToken();
        return json.substring(start, (int) value.currentLocation().getCharOffset());
    }
}
