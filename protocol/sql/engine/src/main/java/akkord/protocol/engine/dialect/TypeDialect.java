package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.TimeText;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the lengths, precisions and types that DuckDB's parser would drop. They pass the parser under stand-in names, such as
 * {@code akkord_timestamp_2}, and then become macros or {@link Trees#TYPE_NOTE}s.
 */
record TypeDialect(DuckSession duck) {
    /** Stands in for {@code extract}, which is numeric, unlike the {@code date_part} that the parser makes of it. */
    static final String EXTRACT = "akkord_extract";

    private static final Pattern STAND_IN =
            Pattern.compile("akkord_(varchar|char|numeric|time|timestamp|timestamptz|interval)_(\\d{1,9})");

    /** A literal with more digits on one side of the point stays a double, since its square would not fit in 38 digits. */
    private static final int LITERAL_DIGITS_MAX = 19;

    /** The same bound for a factor, which must leave room for the digits of the other factors. */
    private static final int FACTOR_DIGITS_MAX = 10;
    /** The results of narrower decimals overflow at 18 digits. */
    private static final int WIDE_DECIMAL = 19;

    /** Returns the name of a stand-in. @param modifier 0 for a text of any length */
    static String standIn(String type, int modifier) {
        return "akkord_" + type + "_" + modifier + " ";
    }

    /** Consumes a type that needs a stand-in, and returns that. @param isExpected false takes only the type of a literal, as in {@code char 'a'} */
    static Optional<String> read(Tokens in, boolean isExpected) {
        if (isExpected
                && in.peek(0).kind() == Token.Kind.QUOTED_NAME
                && in.peek(0).text().equals("char")) {
            in.next();
            return Optional.of(standIn("varchar", 1));
        }
        if (in.peek(0).kind() != Token.Kind.WORD) return Optional.empty();
        // A bare numeric has the same type in DuckDB.
        if (isExpected
                && in.peek(0).isAny("numeric", "decimal")
                && in.peek(1).is("(")
                && in.peek(2).text().equals("38")
                && in.peek(3).is(",")
                && in.peek(4).text().equals(Integer.toString(ResultType.BARE_NUMERIC_SCALE))) {
            in.take(5);
            in.expect(")");
            return Optional.of(standIn("numeric", ResultType.BARE_NUMERIC_SCALE));
        }
        boolean isText = in.peek(0).isAny("char", "character", "bpchar", "nchar", "varchar");
        if (!isText && !in.peek(0).isAny("time", "timestamp", "timestamptz", "interval")) return Optional.empty();
        int end = isText && in.peek(1).is("varying") ? 2 : 1;
        String type = !isText ? in.peek(0).name() : end == 2 || in.peek(0).is("varchar") ? "varchar" : "char";
        int modifier = type.equals("char") && isExpected && !in.peek(0).is("bpchar") ? 1 : 0;
        if (in.peek(end).is("(")
                && in.peek(end + 1).text().matches("\\d{1,9}")
                && in.peek(end + 2).is(")")) {
            modifier = Integer.parseInt(in.peek(end + 1).text());
            end += 3;
        } else if (!isText) return Optional.empty();
        if (!isText && in.peek(end).isAny("with", "without") && in.peek(end + 2).is("zone")) {
            if (in.peek(end).is("with")) type += "tz";
            end += 3;
        }
        if (type.equals("timetz") || (!isExpected && in.peek(end).kind() != Token.Kind.STRING)) return Optional.empty();
        in.take(end);
        return Optional.of(standIn(type, modifier));
    }

    /** Turns a literal with an exponent into a decimal. */
    static String number(String literal, boolean isCast, boolean isFactor) {
        if (!literal.matches("[\\d._]{1,80}[eE][-+]?\\d{1,3}")) return literal;
        BigDecimal number = new BigDecimal(literal.replace("_", ""));
        int whole = Math.max(1, number.precision() - number.scale());
        int scale = Math.max(0, number.scale());
        boolean fitsDouble = number.precision() <= 17;
        if (whole + scale > 38
                || (fitsDouble
                        && !isCast
                        && Math.max(whole, scale) > (isFactor ? FACTOR_DIGITS_MAX : LITERAL_DIGITS_MAX)))
            return literal;
        if (isCast && scale > 0) return " " + number.toPlainString() + " ";
        return " CAST('" + number.toPlainString() + "' AS DECIMAL(" + Math.max(WIDE_DECIMAL, whole + scale) + ","
                + scale + ")) ";
    }

    void translate(ObjectNode query) {
        for (ObjectNode node : Trees.all(query, each -> each.has("class"))) {
            if (Trees.is(node, "CAST")) translateCast(node);
            else if (Trees.functionName(node).equals(EXTRACT))
                TreeDialect.call(node.put(Trees.TYPE_NOTE, "numeric"), "date_part");
            // Dashboards group by floor(extract(epoch FROM t) / 60), which is exact and much faster in binary.
            else if (Trees.functionName(node).equals("floor")
                    && Trees.functionName(node.at("/children/0")).matches("//?")
                    && node.at("/children/0/children/1/value/type/id").asText().equals("INTEGER"))
                ((ObjectNode) node.at("/children/0/children/0")).remove(Trees.TYPE_NOTE);
        }
    }

    private void translateCast(ObjectNode cast) {
        JsonNode element = cast.path("cast_type");
        int dimensions = 0;
        for (; element.path("type_info").has("child_type"); dimensions++) element = element.at("/type_info/child_type");
        Matcher standIn = STAND_IN.matcher(Trees.typeName(element));
        if (!standIn.matches()) return;
        String type = standIn.group(1);
        int modifier = Integer.parseInt(standIn.group(2));
        String held =
                type.endsWith("char") ? "VARCHAR" : type.equals("numeric") ? "DECIMAL(38," + modifier + ")" : type;
        cast.set(
                "cast_type",
                duck.parseExpression("CAST(1 AS " + held + "[]".repeat(dimensions) + ")")
                        .get("cast_type"));
        String modified =
                switch (type) {
                    case "varchar" -> cut(modifier);
                    case "char" ->
                        (dimensions == 0 ? TreeDialect.UNPADDED : TreeDialect.WITHOUT_PADDING) + "(" + cut(modifier)
                                + ", " + modifier + ")";
                    case "numeric" -> "__value";
                    default -> TimeText.withPrecision("__value", type, modifier);
                };
        if (!modified.equals("__value")) {
            for (int i = 0; i < dimensions; i++)
                modified =
                        "list_transform(__value, lambda __e" + i + ": " + modified.replace("__value", "__e" + i) + ")";
            ObjectNode outer = duck.parseExpression(modified)
                    .put("alias", cast.path("alias").asText());
            Trees.all(outer, part -> Trees.columnName(part).equals("__value"))
                    .get(0)
                    .removeAll()
                    .setAll(cast.put("alias", ""));
            cast.removeAll().setAll(outer);
        }
        cast.put(Trees.TYPE_NOTE, type);
    }

    private static String cut(int length) {
        return length == 0 ? "__value" : "\"left\"(__value, " + length + ")";
    }
}
