package akkord.protocol.engine.duckdb;

import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlRows;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.duckdb.DuckDBColumnType;
import org.jspecify.annotations.Nullable;

/** A query with a connection of its own, which stays prepared for later statements. Each run gives it other rows to read. One thread at a time. */
public final class PreparedQuery implements AutoCloseable {
    /** Stands for the table function in a query's text. */
    public static final String SCAN = "\0";

    /** @param sql has {@link #SCAN} and one parameter */
    public record Text(String sql, List<DuckDBColumnType> types, String timeZone, boolean usesPostgresTypes) {}

    private final DuckSession duck;
    private final String sql;
    private final ResultRows result;
    private volatile @Nullable RowSource source;

    PreparedQuery(DuckSession duck, Text text, ResultRows result) {
        this.duck = duck;
        this.result = result;
        sql = text.sql().replace(SCAN, duck.register(new RowSource() {
            @Override
            public List<DuckDBColumnType> types() {
                return text.types();
            }

            @Override
            public long rows() {
                return 1;
            }

            @Override
            public Scan scan(int[] columns) {
                return Objects.requireNonNull(source).scan(columns);
            }
        }));
    }

    public List<SqlColumn> columns() {
        return result.columns();
    }

    /** Returns the number of rows. */
    public long run(RowSource rows, String parameter, Consumer<SqlRows.Builder> client) {
        source = rows;
        try {
            return result.readPrepared(duck, sql, parameter, client);
        } finally {
            source = null;
        }
    }

    @Override
    public void close() {
        duck.close();
    }
}
