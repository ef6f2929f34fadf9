package akkord.protocol.engine.topic;

import java.util.stream.Stream;
import org.duckdb.DuckDBColumnType;

/** The columns that every topic has, whatever its values hold. They are the first of its row source, in this order. */
public enum RecordColumn {
    /** First, because DuckDB reads the first column when it needs none. */
    PARTITION("_partition", DuckDBColumnType.INTEGER, "INTEGER"),
    OFFSET("_offset", DuckDBColumnType.BIGINT, "BIGINT"),
    /** Passed in microseconds. */
    TIMESTAMP("_timestamp", DuckDBColumnType.BIGINT, "TIMESTAMP WITH TIME ZONE"),
    KEY("_key", DuckDBColumnType.VARCHAR, "VARCHAR"),
    VALUE("_value", DuckDBColumnType.VARCHAR, "VARCHAR"),
    HEADERS("_headers", DuckDBColumnType.VARCHAR, "JSON"),
    /** Not shown to users. Lets the latest values be found without copying {@link #VALUE}. */
    TOMBSTONE("__tombstone", DuckDBColumnType.BOOLEAN, "BOOLEAN"),
    /** Not shown to users. See {@link ValueChecks}. */
    BAD_VALUES("__bad_values", DuckDBColumnType.VARCHAR, "VARCHAR");

    private final String columnName;
    private final DuckDBColumnType vector;
    private final String sqlType;

    RecordColumn(String columnName, DuckDBColumnType vector, String sqlType) {
        this.columnName = columnName;
        this.vector = vector;
        this.sqlType = sqlType;
    }

    public static boolean isNamed(String name) {
        return Stream.of(values()).anyMatch(column -> column.columnName.equalsIgnoreCase(name));
    }

    public boolean isHidden() {
        return this == TOMBSTONE || this == BAD_VALUES;
    }

    public String columnName() {
        return columnName;
    }

    DuckDBColumnType vector() {
        return vector;
    }

    public String sqlType() {
        return sqlType;
    }

    /** The column in terms of the row source. */
    String expression() {
        String source = "c" + ordinal();
        return this == TIMESTAMP ? "make_timestamptz(" + source + ")" : "CAST(" + source + " AS " + sqlType + ")";
    }
}
