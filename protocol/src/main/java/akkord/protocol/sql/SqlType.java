package akkord.protocol.sql;

import java.util.Locale;
import java.util.Optional;

/** The types of results and parameters, with their names and numbers in PostgreSQL's catalogue. */
public enum SqlType {
    BOOL("boolean", 16, 1000, 1),
    BYTEA("bytea", 17, 1001, -1),
    INT8("bigint", 20, 1016, 8),
    INT2("smallint", 21, 1005, 2),
    INT4("integer", 23, 1007, 4),
    TEXT("text", 25, 1009, -1),
    JSON("json", 114, 199, -1),
    FLOAT4("real", 700, 1021, 4),
    FLOAT8("double precision", 701, 1022, 8),
    DATE("date", 1082, 1182, 4),
    TIME("time without time zone", 1083, 1183, 8),
    TIMESTAMP("timestamp without time zone", 1114, 1115, 8),
    TIMESTAMPTZ("timestamp with time zone", 1184, 1185, 8),
    INTERVAL("interval", 1186, 1187, 16),
    NUMERIC("numeric", 1700, 1231, -1),
    UUID("uuid", 2950, 2951, 16),
    JSONB("jsonb", 3802, 3807, -1),
    RECORD("record", 2249, 2287, -1);

    /** Follows the name of an array's element type. */
    public static final String ARRAY = "[]";

    private final String longName;
    private final int oid;
    private final int arrayOid;
    private final int bytes;
    private final String typeName = name().toLowerCase(Locale.ROOT);

    SqlType(String longName, int oid, int arrayOid, int bytes) {
        this.longName = longName;
        this.oid = oid;
        this.arrayOid = arrayOid;
        this.bytes = bytes;
    }

    /** The type with this {@link #typeName}, or the element type of such an array. */
    public static Optional<SqlType> elementOf(String name) {
        String element = isArray(name) ? name.substring(0, name.length() - ARRAY.length()) : name;
        for (SqlType type : values()) if (type.typeName.equals(element)) return Optional.of(type);
        return Optional.empty();
    }

    /** As {@link #elementOf}, for the type of a result, which may also be {@code int4[][]} or {@code record(int4,text)}. */
    public static SqlType innermostOf(String name) {
        int end = 0;
        while (end < name.length() && Character.isLetterOrDigit(name.charAt(end))) end++;
        return elementOf(name.substring(0, end)).orElse(TEXT);
    }

    public static boolean isArray(String name) {
        return name.endsWith(ARRAY);
    }

    /** As in {@code pg_type} and in Akkord's responses: {@code int8}. */
    public String typeName() {
        return typeName;
    }

    /** As psql shows it: {@code bigint}. */
    public String longName() {
        return longName;
    }

    public int oid() {
        return oid;
    }

    public int arrayOid() {
        return arrayOid;
    }

    /** The size of the binary form; -1 if it varies. */
    public int bytes() {
        return bytes;
    }

    public boolean isNumber() {
        return switch (this) {
            case INT2, INT4, INT8, FLOAT4, FLOAT8, NUMERIC -> true;
            default -> false;
        };
    }
}
