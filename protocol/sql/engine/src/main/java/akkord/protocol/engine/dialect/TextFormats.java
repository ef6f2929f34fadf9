package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns PostgreSQL's {@code format} into a concatenation. */
final class TextFormats {

    private static final Pattern PART = Pattern.compile("[^%]+|%%|%(?:([1-9]\\d?)\\$)?([sIL])|%");
    private static final Map<String, String> CONVERSIONS =
            Map.of("s", "pg_output", "I", "quote_ident", "L", "quote_nullable");

    private TextFormats() {}

    /** Leaves a format that has braces and none of PostgreSQL's placeholders to DuckDB's function of the same name. */
    static void translate(DuckSession duck, ObjectNode call) {
        String format = Trees.literal(call.at("/children/0")).orElseThrow(TextFormats::unsupported);
        if (format.contains("{") && PART.matcher(format).results().allMatch(part -> part.group(2) == null)) return;
        ObjectNode concat = duck.parseExpression("concat('')");
        int position = 0;
        for (Matcher part = PART.matcher(format); part.find(); ) {
            if (part.group().equals("%")) throw unsupported();
            if (part.group(2) == null) {
                concat.withArrayProperty("children")
                        .add(duck.parseExpression(Lexer.quoteString(part.group().replace("%%", "%"))));
                continue;
            }
            position = part.group(1) == null ? position + 1 : Integer.parseInt(part.group(1));
            if (!call.path("children").has(position))
                throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "too few arguments for format()");
            ObjectNode argument = call.path("children").get(position).deepCopy();
            TreeDialect.wrap(duck, argument, Objects.requireNonNull(CONVERSIONS.get(part.group(2))));
            concat.withArrayProperty("children").add(argument);
        }
        Trees.replace(call, concat);
    }

    private static SqlFailure unsupported() {
        return new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "format takes a constant text with %s, %I and %L, without widths")
                .withHint("Use concat or printf.");
    }
}
