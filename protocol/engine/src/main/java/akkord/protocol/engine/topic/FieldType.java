package akkord.protocol.engine.topic;

import akkord.protocol.grpc.engine.FieldSummaryOrBuilder;
import org.duckdb.DuckDBColumnType;

/**
 * The type of a field's column.
 *
 * @param sql as DuckDB names it
 * @param scale the digits after the point, for a decimal
 */
public record FieldType(Kind kind, String sql, int scale) {

    static final int DECIMAL_DIGITS_MAX = 38;

    static final FieldType BOOLEAN = new FieldType(Kind.BOOLEAN, "BOOLEAN", 0);
    static final FieldType BIGINT = new FieldType(Kind.INTEGER, "BIGINT", 0);
    static final FieldType DOUBLE = new FieldType(Kind.DOUBLE, "DOUBLE", 0);
    static final FieldType TEXT = new FieldType(Kind.TEXT, "VARCHAR", 0);
    static final FieldType JSON = new FieldType(Kind.JSON, "JSON", 0);

    /** How values are taken from JSON and passed to DuckDB. */
    public enum Kind {
        BOOLEAN(DuckDBColumnType.BOOLEAN),
        INTEGER(DuckDBColumnType.BIGINT),
        DOUBLE(DuckDBColumnType.DOUBLE),
        DECIMAL(DuckDBColumnType.VARCHAR),
        TEXT(DuckDBColumnType.VARCHAR),
        JSON(DuckDBColumnType.VARCHAR);

        final DuckDBColumnType vector;

        Kind(DuckDBColumnType vector) {
            this.vector = vector;
        }
    }

    /** The kind that most values have, wide enough for all values of that kind. A tie goes to the kind that loses less. */
    static FieldType of(FieldSummaryOrBuilder seen) {
        long most = Math.max(
                Math.max(seen.getBooleans(), seen.getNumbers()), Math.max(seen.getStrings(), seen.getNested()));
        if (seen.getStrings() == most) return TEXT;
        if (seen.getNested() == most) return JSON;
        return seen.getNumbers() == most ? number(seen) : BOOLEAN;
    }

    private static FieldType number(FieldSummaryOrBuilder seen) {
        if (seen.getFractionDigits() == 0 && !seen.getBeyondLong()) return BIGINT;
        boolean fitsDecimal = seen.getWholeDigits() + seen.getFractionDigits() <= DECIMAL_DIGITS_MAX;
        return seen.getBeyondDouble() && fitsDecimal ? decimal(seen.getFractionDigits()) : DOUBLE;
    }

    static FieldType decimal(int scale) {
        return new FieldType(Kind.DECIMAL, "DECIMAL(" + DECIMAL_DIGITS_MAX + "," + scale + ")", scale);
    }

    String expression(String source) {
        return "CAST(" + source + " AS " + sql + ")";
    }
}
