package akkord.protocol.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** PostgreSQL's text form of an array of one dimension: <code>{1,NULL,"a b"}</code>. */
public final class ArrayText {

    private static final Pattern NEEDS_QUOTES = Pattern.compile("[{},\"\\\\\\s]|^$|^(?i:null)$");

    private ArrayText() {}

    public static String format(List<@Nullable String> elements) {
        StringJoiner text = new StringJoiner(",", "{", "}");
        for (String element : elements) {
            if (element == null) text.add("NULL");
            else if (!NEEDS_QUOTES.matcher(element).find()) text.add(element);
            else text.add('"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
        }
        return text.toString();
    }

    /** @throws SqlFailure if the text is no such array */
    public static List<@Nullable String> parse(String array) {
        String text = array.strip();
        if (!text.startsWith("{") || !text.endsWith("}")) throw malformed();
        List<@Nullable String> elements = new ArrayList<>();
        int end = text.length() - 1;
        if (text.substring(1, end).isBlank()) return elements;
        StringBuilder element = new StringBuilder();
        boolean inQuotes = false;
        // Whitespace at the end is dropped, but not from the quoted or escaped part, which ends here.
        int literalEnd = -1;
        for (int at = 1; at <= end; at++) {
            char next = text.charAt(at);
            if (next == '\\' && at + 1 < end)
                literalEnd = element.append(text.charAt(++at)).length();
            else if (next == '"') {
                inQuotes = !inQuotes;
                literalEnd = element.length();
            } else if (inQuotes) element.append(next);
            else if (next == ',' || at == end) {
                int kept =
                        Math.max(literalEnd, element.toString().stripTrailing().length());
                String value = element.substring(0, kept);
                if (literalEnd < 0 && value.isEmpty()) throw malformed();
                elements.add(literalEnd < 0 && value.equalsIgnoreCase("NULL") ? null : value);
                element.setLength(0);
                literalEnd = -1;
            } else if (next == '{' || next == '}') throw malformed();
            else if (!element.isEmpty() || !Character.isWhitespace(next)) element.append(next);
        }
        if (inQuotes) throw malformed();
        return elements;
    }

    private static SqlFailure malformed() {
        return new SqlFailure(SqlState.INVALID_TEXT_REPRESENTATION, "malformed array literal")
                .withHint("An array has one dimension, and is written as {1,2,3}.");
    }
}
