package akkord.protocol.sql;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes the values of a result as JSON. */
public final class JsonValues {

    private JsonValues() {}

    /**
     * Numbers, booleans, JSON and arrays keep their kind, timestamps become ISO 8601, and all other values strings.
     *
     * @param type as {@link SqlType#typeName}, or an array of that
     * @param text in PostgreSQL's text form
     */
    public static void write(JsonGenerator json, String type, @Nullable String text) throws IOException {
        SqlType element = SqlType.elementOf(type).orElse(SqlType.TEXT);
        if (text == null || !SqlType.isArray(type)) {
            write(json, element, text);
            return;
        }
        json.writeStartArray();
        for (String each : ArrayText.parse(text)) write(json, element, each);
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, SqlType type, @Nullable String text) throws IOException {
        if (text == null) json.writeNull();
        else if (type.isNumber() && Character.isDigit(text.charAt(text.length() - 1))) json.writeNumber(text);
        else if (type == SqlType.BOOL) json.writeBoolean(text.equals("t"));
        // Line breaks in valid JSON are whitespace.
        else if (type == SqlType.JSON)
            json.writeRawValue(text.replace('\n', ' ').replace('\r', ' '));
        else if (type == SqlType.TIMESTAMP || type == SqlType.TIMESTAMPTZ) json.writeString(iso(text));
        else json.writeString(text);
    }

    private static String iso(String timestamp) {
        String text = timestamp.replaceFirst(" ", "T");
        if (text.endsWith("+00")) return text.substring(0, text.length() - "+00".length()) + "Z";
        return text.matches(".*T.*[+-]\\d\\d") ? text + ":00" : text;
    }
}
