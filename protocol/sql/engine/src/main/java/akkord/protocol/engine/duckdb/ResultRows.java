package akkord.protocol.engine.duckdb;

import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlRows;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;

/** Runs a query and passes its rows on in batches, as text. */
public final class ResultRows {

    /** Bounds the node's heap for a decoded batch, where a value takes far more than its text. */
    private static final int BATCH_BYTES = 128 << 10;

    private static final int VALUE_BYTES = 32;

    private final List<SqlColumn> columns = new ArrayList<>();
    private final List<ResultType> types = new ArrayList<>();
    private final int rowBytesMax;
    private Consumer<SqlFailure> tooLarge = failure -> {
        throw failure;
    };
    private SqlRows.Builder batch = SqlRows.newBuilder();
    private long batchBytes;
    private long rows;

    public ResultRows(List<DuckSession.Column> described, boolean usesPostgresTypes, int rowBytesMax) {
        this.rowBytesMax = rowBytesMax;
        for (DuckSession.Column column : described) {
            boolean replacesJson = usesPostgresTypes && !column.postgresType().isEmpty();
            ResultType type = replacesJson ? ResultType.NESTED : ResultType.of(column.type());
            types.add(type);
            columns.add(SqlColumn.newBuilder()
                    .setName(column.name())
                    .setType(replacesJson ? column.postgresType() : type.name())
                    .build());
        }
    }

    /** From now on a row that is too large is left out, instead of failing the query. */
    public void skipLargeRows(Consumer<SqlFailure> report) {
        tooLarge = report;
    }

    public List<SqlColumn> columns() {
        return columns;
    }

    /** Returns the number of rows. @param sql a query with the columns that this was made for */
    public long read(DuckSession duck, String sql, Consumer<SqlRows.Builder> client) {
        return read(reader -> duck.query(asText(sql), reader), client);
    }

    /** As {@link #read}, by {@link DuckSession#queryPrepared}. */
    public long readPrepared(DuckSession duck, String sql, String parameter, Consumer<SqlRows.Builder> client) {
        return read(reader -> duck.queryPrepared(asText(sql), parameter, reader), client);
    }

    private String asText(String sql) {
        StringJoiner casts = new StringJoiner(", ");
        StringJoiner names = new StringJoiner(", ");
        for (int i = 0; i < types.size(); i++) {
            casts.add(types.get(i).cast("c" + i));
            names.add("c" + i);
        }
        return "SELECT " + casts + " FROM (" + sql + ") AS result(" + names + ")";
    }

    private long read(Consumer<DuckSession.RowReader> query, Consumer<SqlRows.Builder> client) {
        rows = 0;
        query.accept(row -> {
            add(row);
            if (batchBytes >= BATCH_BYTES) flush(client);
        });
        if (batchBytes > 0) flush(client);
        return rows;
    }

    private void add(ResultSet result) throws SQLException {
        SqlRow.Builder builder = SqlRow.newBuilder();
        for (int i = 0; i < types.size(); i++) {
            String cast = result.getString(i + 1);
            builder.addValues(
                    cast == null
                            ? SqlValue.getDefaultInstance()
                            : SqlValue.newBuilder()
                                    .setText(types.get(i).text(cast))
                                    .build());
        }
        SqlRow row = builder.build();
        if (row.getSerializedSize() > rowBytesMax) {
            tooLarge.accept(new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a row of the result has " + row.getSerializedSize() + " bytes, more than " + rowBytesMax
                            + " (akkord.sql.row-size-max)"));
            return;
        }
        batch.addRows(row);
        batchBytes += row.getSerializedSize() + (long) VALUE_BYTES * types.size();
        rows++;
    }

    private void flush(Consumer<SqlRows.Builder> client) {
        client.accept(batch);
        batch = SqlRows.newBuilder();
        batchBytes = 0;
    }
}
