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
import java.util.Locale;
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

    private static final Pattern STAND_IN = Pattern.compile(
            "akkord_(varchar|char|bit|varbit|scale|unknown|byte|name|oid|reg(?:class|type|namespace|role)|numeric|time|timestamp|timestamptz|interval)_(\\d{1,9})");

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
            return Optional.of(standIn("byte", 0));
        }
        if (isExpected && in.peek(0).isAny("unknown", "name", "oid", "regclass", "regtype", "regnamespace", "regrole"))
            return Optional.of(standIn(in.next().name(), 0));
        if (in.peek(0).kind() != Token.Kind.WORD) return Optional.empty();
        if (isExpected && in.peek(0).is("bit") && !in.peek(1).isAny("(", "varying"))
            return Optional.of(standIn(in.next().name(), 1));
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
        if (!isText && !in.peek(0).isAny("bit", "time", "timestamp", "timestamptz", "interval"))
            return Optional.empty();
        int end = (isText || in.peek(0).is("bit")) && in.peek(1).is("varying") ? 2 : 1;
        String type = !isText
                ? (end == 2 ? "var" : "") + in.peek(0).name()
                : end == 2 || in.peek(0).is("varchar") ? "varchar" : "char";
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
            return asLiteral(literal, scale);
        if (isCast && scale > 0) return " " + number.toPlainString() + " ";
        return asLiteral(
                "CAST('" + number.toPlainString() + "' AS DECIMAL(" + Math.max(WIDE_DECIMAL, whole + scale) + ","
                        + scale + "))",
                scale);
    }

    /** Marks a value as a literal with so many digits after the point. */
    private static String asLiteral(String value, int scale) {
        return " CAST(" + value + " AS " + standIn("scale", scale) + ") ";
    }

    /** Returns the name that PostgreSQL gives to a column that is only a cast to the type. */
    static String columnName(JsonNode type) {
        if (type.path("type_info").has("child_type")) return columnName(type.at("/type_info/child_type"));
        String name = STAND_IN.matcher(Trees.typeName(type)).replaceFirst("$1");
        return switch (name) {
            case "scale" -> TreeDialect.UNNAMED;
            case "char" -> "bpchar";
            case "byte" -> "char";
            case "DECIMAL" -> "numeric";
            // The parser leaves a type that it does not know as it was written.
            default ->
                name.equals(type.path("id").asText()) ? ResultType.of(name).name() : name.toLowerCase(Locale.ROOT);
        };
    }

    void translate(ObjectNode query) {
        for (ObjectNode node : Trees.all(query, each -> each.has("class"))) {
            if (Trees.is(node, "CAST")) translateCast(node);
            else if (Trees.functionName(node).equals(EXTRACT))
                TreeDialect.call(node.put(Trees.TYPE_NOTE, "numeric"), "date_part");
            // Dashboards group by floor(extract(epoch FROM t) / 60), which is exact and much faster in binary.
            else if (Trees.functionName(node).equals("floor")
                    && Trees.functionName(node.at("/children/0")).matches("//?")
                    && node.at("/children/0/children/1/value/type/id").asText().equals("INTEGER")
                    && Trees.functionName(node.at("/children/0/children/0")).equals("date_part")
                    && ((ObjectNode) node.at("/children/0/children/0")).remove(Trees.TYPE_NOTE) != null)
                node.put(Trees.TYPE_NOTE, "numeric");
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
        if (type.equals("scale")) {
            Trees.replace(cast, cast.withObjectProperty("child").put(TreeDialect.SCALE_NOTE, modifier));
            return;
        }
        boolean isObject = type.startsWith("reg");
        boolean isNumber =
                type.equals("oid") || (isObject && cast.at("/child/value/value").isNumber());
        String held = isNumber
                ? "BIGINT"
                : isObject || type.matches(".*char|varbit|byte|name|unknown")
                        ? "VARCHAR"
                        : type.equals("numeric") ? "DECIMAL(38," + modifier + ")" : type;
        cast.set(
                "cast_type",
                duck.parseExpression("CAST(1 AS " + held + "[]".repeat(dimensions) + ")")
                        .get("cast_type"));
        String modified =
                switch (type) {
                    case "varchar" -> cut(modifier);
                    case "char" -> TreeDialect.UNPADDED + "(" + cut(modifier) + ", " + modifier + ")";
                    case "numeric", "name", "unknown", "oid" -> "__value";
                    case "varbit" -> "CAST(" + cut(modifier) + " AS BIT)";
                    case "bit" -> "pg_bits(__value, " + modifier + ")";
                    case "byte" -> "pg_char(__value)";
                    case "regclass", "regtype", "regnamespace", "regrole" ->
                        isNumber ? "__value" : "pg_" + type + "_oid(__value)";
                    default -> TimeText.withPrecision("__value", type, modifier);
                };
        if (!modified.equals("__value")) {
            for (int i = 0; i < dimensions; i++)
                modified =
                        "list_transform(__value, lambda __e" + i + ": " + modified.replace("__value", "__e" + i) + ")";
            ObjectNode outer = duck.parseExpression(modified)
                    .put("alias", cast.path("alias").asText());
            // These macros take a text or a number.
            ObjectNode value = dimensions == 0
                            && (isObject || type.matches("byte|bit"))
                            && !Trees.is(cast.path("child"), "PARAMETER")
                    ? cast.withObjectProperty("child")
                    : cast;
            Trees.all(outer, part -> Trees.columnName(part).equals("__value"))
                    .get(0)
                    .removeAll()
                    .setAll(value.put("alias", ""));
            cast.removeAll().setAll(outer);
        }
        cast.put(Trees.TYPE_NOTE, type.equals("char") ? "bpchar" : type.replace("byte", "char"));
        if (dimensions > 0) cast.put(TreeDialect.ARRAY_NOTE, true);
    }

    private static String cut(int length) {
        return length == 0 ? "__value" : "\"left\"(__value, " + length + ")";
    }
}
