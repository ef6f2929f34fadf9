package akkord.protocol.engine.duckdb;

import akkord.protocol.sql.ArrayText;
import akkord.protocol.sql.SqlType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a type of DuckDB reaches the client: DuckDB casts each value to text, and {@link #text} makes that PostgreSQL's text form.
 *
 * @param trimsZeros the value was cast to a bare {@code numeric}, whose scale is not the client's choice
 */
public record ResultType(SqlType element, boolean isArray, boolean trimsZeros) {

    /** The scale that stands in for PostgreSQL's {@code numeric} without one. */
    public static final int BARE_NUMERIC_SCALE = 12;

    /** Writes any row or array in PostgreSQL's text form. */
    static final ResultType NESTED = new ResultType(SqlType.RECORD, false, false);

    /** Nested types other than lists of one dimension become JSON. */
    public static ResultType of(String duckType) {
        boolean isList = duckType.endsWith("]");
        String element = isList ? duckType.substring(0, duckType.lastIndexOf('[')) : duckType;
        SqlType type = scalar(element);
        boolean trims = element.startsWith("DECIMAL")
                && Integer.parseInt(element.replaceAll(".*,|\\D", "")) >= BARE_NUMERIC_SCALE
                && !element.endsWith("]");
        return new ResultType(type, isList && type != SqlType.JSON, trims);
    }

    private static SqlType scalar(String type) {
        if (type.endsWith("]")) return SqlType.JSON;
        return switch (type.replaceFirst("(?s)\\(.*", "")) {
            case "BOOLEAN" -> SqlType.BOOL;
            case "TINYINT", "UTINYINT", "SMALLINT" -> SqlType.INT2;
            case "USMALLINT", "INTEGER" -> SqlType.INT4;
            case "UINTEGER", "BIGINT" -> SqlType.INT8;
            case "UBIGINT", "HUGEINT", "UHUGEINT", "BIGNUM", "DECIMAL" -> SqlType.NUMERIC;
            case "FLOAT" -> SqlType.FLOAT4;
            case "DOUBLE" -> SqlType.FLOAT8;
            case "BLOB" -> SqlType.BYTEA;
            case "UUID" -> SqlType.UUID;
            case "DATE" -> SqlType.DATE;
            case "TIME" -> SqlType.TIME;
            case "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS" -> SqlType.TIMESTAMP;
            case "TIMESTAMP WITH TIME ZONE" -> SqlType.TIMESTAMPTZ;
            case "INTERVAL" -> SqlType.INTERVAL;
            case "JSON", "STRUCT", "TUPLE", "MAP", "UNION", "VARIANT" -> SqlType.JSON;
            default -> SqlType.TEXT;
        };
    }

    public String name() {
        return element.typeName() + (isArray ? SqlType.ARRAY : "");
    }

    /** The expression that casts a column to text. */
    String cast(String column) {
        return isArray
                ? "CAST(to_json(list_transform(" + column + ", lambda e: " + castElement("e") + ")) AS VARCHAR)"
                : castElement(column);
    }

    private String castElement(String value) {
        return switch (element) {
            case BYTEA -> "'\\x' || lower(hex(" + value + "))";
            case TIMESTAMPTZ -> "pg_zoned_text(" + value + ")";
            case RECORD -> "pg_text(" + value + ")";
            case JSON -> "CAST(CAST(" + value + " AS JSON) AS VARCHAR)";
            default -> "CAST(" + value + " AS VARCHAR)";
        };
    }

    String text(String cast) {
        if (!isArray) return elementText(cast);
        List<@Nullable String> elements = new ArrayList<>();
        Trees.read(cast).forEach(each -> elements.add(each.isNull() ? null : elementText(each.asText())));
        return ArrayText.format(elements);
    }

    private String elementText(String cast) {
        return switch (element) {
            case BOOL -> cast.substring(0, 1);
            case DATE, TIMESTAMP, TIMESTAMPTZ -> TimeText.withEraLast(cast);
            case FLOAT4 -> floatText(cast, 6);
            case FLOAT8 -> floatText(cast, 15);
            case NUMERIC -> trimsZeros || cast.startsWith(".") || cast.startsWith("-.") ? decimalText(cast) : cast;
            case INTERVAL ->
                cast.replace("month", "mon")
                        .replaceAll("(-1 (?:year|mon|day))\\b", "$1s")
                        .replaceAll("(-\\d+ [a-z]+ )(\\d)", "$1+$2");
            default -> cast;
        };
    }

    private String decimalText(String cast) {
        BigDecimal number = new BigDecimal(cast);
        return (trimsZeros ? number.stripTrailingZeros() : number).toPlainString();
    }

    /** @param wholeDigitsMax PostgreSQL writes a longer number with an exponent, and DuckDB only from 17 digits on */
    private static String floatText(String cast, int wholeDigitsMax) {
        return switch (cast) {
            case "inf" -> "Infinity";
            case "-inf" -> "-Infinity";
            case "nan", "-nan" -> "NaN";
            default -> {
                String text = cast.endsWith(".0") ? cast.substring(0, cast.length() - 2) : cast;
                if (text.length() <= wholeDigitsMax || text.contains("e")) yield text;
                int exponent = (text + ".").indexOf('.') - (text.startsWith("-") ? 2 : 1);
                yield exponent < wholeDigitsMax
                        ? text
                        : new BigDecimal(text)
                                        .movePointLeft(exponent)
                                        .stripTrailingZeros()
                                        .toPlainString()
                                + (exponent < 10 ? "e+0" : "e+")
                                + exponent;
            }
        };
    }
}
