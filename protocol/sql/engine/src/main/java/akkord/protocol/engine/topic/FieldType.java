package akkord.protocol.engine.topic;

import akkord.protocol.engine.duckdb.TimeText;
import akkord.protocol.grpc.engine.FieldSummaryOrBuilder;
import akkord.protocol.sql.DeclaredColumn;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.duckdb.DuckDBColumnType;

/**
 * The type of a field's column.
 *
 * @param sql as DuckDB names it
 * @param scale the digits after the point, for a decimal or a time
 */
public record FieldType(Kind kind, String sql, int scale) {

    static final int DECIMAL_DIGITS_MAX = 38;

    static final FieldType BOOLEAN = new FieldType(Kind.BOOLEAN, "BOOLEAN", 0);
    static final FieldType BIGINT = new FieldType(Kind.INTEGER, "BIGINT", 0);
    static final FieldType DOUBLE = new FieldType(Kind.DOUBLE, "DOUBLE", 0);
    static final FieldType TEXT = new FieldType(Kind.TEXT, "VARCHAR", 0);
    static final FieldType JSON = new FieldType(Kind.JSON, "JSON", 0);

    static final FieldType JSONB = new FieldType(Kind.JSONB, "JSON", 0);

    /** By the name of a schema's {@code Field.Kind}. DuckDB converts the text. */
    static final Map<String, FieldType> STRINGS = Map.of(
            "BYTES", formatted("BLOB"),
            "UUID", formatted("UUID"),
            "DATE", formatted("DATE"),
            "TIME", formatted("TIME"),
            "TIMESTAMP", formatted("TIMESTAMP WITH TIME ZONE"),
            "LOCAL_TIMESTAMP", formatted("TIMESTAMP"));

    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Excludes what Java parses and DuckDB does not: years with a sign, letters in lower case, names of zones. */
    private static final Pattern TIME_CHARACTERS = Pattern.compile("\\d[-+:. TZ\\d]*");

    /** Also takes PostgreSQL's offset {@code +02}, and {@code +0200} as strftime writes it. */
    private static final DateTimeFormatter WITH_ANY_OFFSET = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .optionalStart()
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    /** How values are taken from JSON and passed to DuckDB. */
    public enum Kind {
        BOOLEAN(DuckDBColumnType.BOOLEAN),
        INTEGER(DuckDBColumnType.BIGINT),
        DOUBLE(DuckDBColumnType.DOUBLE),
        DECIMAL(DuckDBColumnType.VARCHAR),
        TEXT(DuckDBColumnType.VARCHAR),
        FORMATTED(DuckDBColumnType.VARCHAR),
        JSON(DuckDBColumnType.VARCHAR),
        JSONB(DuckDBColumnType.VARCHAR);

        final DuckDBColumnType vector;

        Kind(DuckDBColumnType vector) {
            this.vector = vector;
        }
    }

    /** Wide enough for all values of the field's kind. */
    static FieldType of(FieldSummaryOrBuilder seen) {
        return switch (FieldSurvey.kind(seen)) {
            case BOOLEANS -> BOOLEAN;
            case NUMBERS -> number(seen);
            case NESTED -> JSON;
            default -> STRINGS.getOrDefault(seen.getStringKind(), TEXT);
        };
    }

    static FieldType of(DeclaredColumn column) {
        int precision = Math.min(TimeText.PRECISION, column.precision().orElse(TimeText.PRECISION));
        return switch (column.type()) {
            case BOOL -> BOOLEAN;
            case INT2, INT4, INT8 -> BIGINT;
            case FLOAT4, FLOAT8 -> DOUBLE;
            case NUMERIC -> decimal(column.scale());
            case JSON -> JSON;
            case JSONB -> JSONB;
            case BYTEA -> formatted("BLOB");
            case TIMESTAMPTZ -> formatted("TIMESTAMP WITH TIME ZONE").withPrecision(precision);
            case UUID, DATE, TIME, TIMESTAMP -> formatted(column.type().name()).withPrecision(precision);
            case TEXT, INTERVAL, RECORD -> TEXT;
        };
    }

    private static FieldType number(FieldSummaryOrBuilder seen) {
        if (seen.getFractionDigits() == 0 && !seen.getBeyondLong()) return BIGINT;
        boolean fitsDecimal = seen.getWholeDigits() + seen.getFractionDigits() <= DECIMAL_DIGITS_MAX;
        return seen.getBeyondDouble() && fitsDecimal ? decimal(seen.getFractionDigits()) : DOUBLE;
    }

    static FieldType decimal(int scale) {
        return new FieldType(Kind.DECIMAL, "DECIMAL(" + DECIMAL_DIGITS_MAX + "," + scale + ")", scale);
    }

    private static FieldType formatted(String sql) {
        return new FieldType(Kind.FORMATTED, sql, 0).withPrecision(TimeText.PRECISION);
    }

    /** Returns this type unless it is a time. */
    private FieldType withPrecision(int digits) {
        return isTime() ? new FieldType(kind, sql, digits) : this;
    }

    private boolean isTime() {
        return sql.startsWith("TIME");
    }

    /** Returns the text that DuckDB gets for a well-formed value. */
    String rounded(String text) {
        return isTime() ? TimeText.roundedField(text) : text;
    }

    /** For {@link Kind#FORMATTED}. JSON Schema's formats and Avro's UUIDs are only annotations, so a value may be any string. */
    boolean isWellFormed(String text) {
        if (sql.equals("BLOB"))
            return com.google.common.io.BaseEncoding.base64().canDecode(text) && text.length() % 4 == 0;
        if (sql.equals("UUID")) return UUID.matcher(text).matches();
        if (!TIME_CHARACTERS.matcher(text).matches()) return false;
        DateTimeFormatter format =
                switch (sql) {
                    case "DATE" -> DateTimeFormatter.ISO_LOCAL_DATE;
                    case "TIME" -> DateTimeFormatter.ISO_LOCAL_TIME;
                    case "TIMESTAMP" -> DateTimeFormatter.ISO_DATE_TIME;
                    default -> WITH_ANY_OFFSET;
                };
        try {
            format.parse(text.replace(' ', 'T'));
            return true;
        } catch (DateTimeParseException malformed) {
            return false;
        }
    }

    String expression(String source) {
        if (kind == Kind.JSONB) return "pg_jsonb(" + source + ")";
        if (sql.equals("BLOB")) return "from_base64(" + source + ")";
        String cast = (kind == Kind.FORMATTED ? "TRY_CAST(" : "CAST(") + source + " AS " + sql + ")";
        return isTime() ? TimeText.withPrecision(cast, sql.replace(" WITH TIME ZONE", "TZ"), scale) : cast;
    }
}
