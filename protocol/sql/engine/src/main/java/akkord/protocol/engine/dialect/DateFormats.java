package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns {@code to_char} of a date or time into {@code strftime}. */
final class DateFormats {

    private static final Map<String, String> NUMBERS = Map.ofEntries(
            Map.entry("YYYY", "%Y"),
            Map.entry("IYYY", "%G"),
            Map.entry("HH24", "%H"),
            Map.entry("HH12", "%I"),
            Map.entry("DDD", "%j"),
            Map.entry("YY", "%y"),
            Map.entry("MM", "%m"),
            Map.entry("DD", "%d"),
            Map.entry("HH", "%I"),
            Map.entry("MI", "%M"),
            Map.entry("SS", "%S"),
            Map.entry("MS", "%g"),
            Map.entry("US", "%f"),
            Map.entry("IW", "%V"),
            Map.entry("ID", "%u"));

    /** Their case is that of the result, so only these spellings are known. */
    private static final Map<String, String> WORDS =
            Map.of("FMMonth", "%B", "FMDay", "%A", "Mon", "%b", "Dy", "%a", "AM", "%p", "PM", "%p");

    private static final Pattern PART = Pattern.compile(
            "\"[^\"]*\"|FMMonth|FMDay|Mon(?!th)|Dy|AM|PM|(?i:YYYY|IYYY|HH24|HH12|DDD|YY|MM|DD|HH|MI|SS(?!SS)|MS|US|IW|ID)|.",
            Pattern.DOTALL);

    private DateFormats() {}

    static void translate(DuckSession duck, ObjectNode call) {
        String format = Trees.literal(call.path("children").path(1)).orElseThrow(DateFormats::unsupported);
        StringBuilder translated = new StringBuilder();
        for (Matcher parts = PART.matcher(format); parts.find(); ) translated.append(translate(parts.group()));
        call.put("function_name", "strftime")
                .withArrayProperty("children")
                .set(1, duck.parseExpression(Lexer.quoteString(translated.toString())));
    }

    private static String translate(String part) {
        String known = WORDS.getOrDefault(part, NUMBERS.get(part.toUpperCase(Locale.ROOT)));
        if (known != null) return known;
        if (part.length() == 1 && Character.isLetterOrDigit(part.charAt(0)) && !part.equals("T")) throw unsupported();
        return part.replace("\"", "").replace("%", "%%");
    }

    private static SqlFailure unsupported() {
        return new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "to_char takes a date or time, and a constant format")
                .withHint(
                        "The format may have YYYY, YY, MM, DD, DDD, HH24, HH12, MI, SS, MS, US, AM, Mon, FMMonth, Dy, FMDay, IYYY, IW, ID,"
                                + " punctuation and text in double quotes.");
    }
}
