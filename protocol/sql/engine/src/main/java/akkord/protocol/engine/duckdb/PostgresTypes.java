package akkord.protocol.engine.duckdb;

import akkord.protocol.sql.SqlType;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Names DuckDB's types as PostgreSQL does, including those that {@link ResultType} turns into JSON. */
public final class PostgresTypes {
    private static final Pattern ONLY_IN_DUCKDB = Pattern.compile("\\b(MAP\\(|UNION\\(|VARIANT\\b)");

    private PostgresTypes() {}

    /** Returns a name such as {@code jsonb}, {@code int4[][]} or {@code record(int4,text)}; empty if {@link ResultType#name} is right. */
    public static String inPlaceOfJson(String duckType, boolean hasJsonb) {
        if (ResultType.of(duckType).element() != SqlType.JSON
                || (duckType.equals("JSON") && !hasJsonb)
                || ONLY_IN_DUCKDB.matcher(duckType).find()) return "";
        return name(Notation.of("UTC " + duckType), hasJsonb);
    }

    /** Returns the result of {@code pg_typeof}. */
    static String longName(String duckType, boolean hasJsonb) {
        String name = inPlaceOfJson(duckType, hasJsonb);
        if (name.isEmpty()) name = ResultType.of(duckType).name();
        return (duckType.startsWith("TIME WITH")
                        ? "time with time zone"
                        : SqlType.innermostOf(name).longName())
                + (SqlType.isArray(name) ? SqlType.ARRAY : "");
    }

    private static String name(Notation type, boolean hasJsonb) {
        if (type instanceof Notation.Array array) return name(array.element(), hasJsonb) + SqlType.ARRAY;
        if (type instanceof Notation.Row row)
            return row.fields().stream()
                    .map(field -> name(field, hasJsonb))
                    .collect(Collectors.joining(",", "record(", ")"));
        SqlType scalar = ((Notation.Scalar) type).type().element();
        return (hasJsonb && scalar == SqlType.JSON ? SqlType.JSONB : scalar).typeName();
    }
}
