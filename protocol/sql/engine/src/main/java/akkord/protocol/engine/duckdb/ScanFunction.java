package akkord.protocol.engine.duckdb;

import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkWriter;
import org.duckdb.DuckDBTableFunction;
import org.duckdb.DuckDBTableFunctionBindInfo;
import org.duckdb.DuckDBTableFunctionCallInfo;
import org.duckdb.DuckDBTableFunctionInitInfo;
import org.duckdb.DuckDBTableFunctionState;

/** The table function through which DuckDB reads a {@link RowSource}, which it names by a handle. */
final class ScanFunction implements DuckDBTableFunction<ScanFunction.Registered, ScanFunction.Running, Void> {

    static final String NAME = "akkord_scan";

    /** A scalar function that calls the counter with a handle. */
    static final String COUNT = "akkord_count";

    /** @param onFailure keeps an exception of the source, of which DuckDB passes on only the text */
    record Registered(RowSource source, Consumer<RuntimeException> onFailure) {}

    record Running(RowSource.Scan scan) implements DuckDBTableFunctionState {
        @Override
        public void close() {
            scan.close();
        }
    }

    private final Map<Long, Registered> sources = new ConcurrentHashMap<>();
    private final Map<Long, Runnable> counters = new ConcurrentHashMap<>();

    private final Map<Long, Function<String, RuntimeException>> failures = new ConcurrentHashMap<>();

    /** Live queries of several users share a process, so no statement may be able to guess the handle of another. */
    private final SecureRandom handles = new SecureRandom();

    long register(Registered source) {
        long handle = handles.nextLong(Long.MAX_VALUE);
        sources.put(handle, source);
        return handle;
    }

    long register(Runnable counter) {
        long handle = handles.nextLong(Long.MAX_VALUE);
        counters.put(handle, counter);
        return handle;
    }

    long registerFailure(Function<String, RuntimeException> failure) {
        long handle = handles.nextLong(Long.MAX_VALUE);
        failures.put(handle, failure);
        return handle;
    }

    /** Never returns. */
    String fail(long handle, String description) {
        throw Objects.requireNonNull(failures.get(handle)).apply(description);
    }

    static String call(long handle) {
        return NAME + "(" + handle + ")";
    }

    /** Replaces a source's calls, which DuckDB cannot serialize, by a row of the same types. */
    String replaceWithNulls(String sql, long handle) {
        Registered registered = sources.get(handle);
        if (registered == null) return sql;
        List<DuckDBColumnType> types = registered.source().types();
        StringJoiner row = new StringJoiner(", ", "(SELECT ", ")");
        for (int i = 0; i < types.size(); i++)
            row.add("CAST(NULL AS " + types.get(i).name().replace('_', ' ') + ") AS c" + i);
        return sql.replace(call(handle), row.toString());
    }

    long count(long handle, long ignored) {
        Objects.requireNonNull(counters.get(handle)).run();
        return 0;
    }

    void remove(long handle) {
        counters.remove(handle);
        failures.remove(handle);
        sources.remove(handle);
    }

    @Override
    public Registered bind(DuckDBTableFunctionBindInfo info) {
        Registered registered =
                Objects.requireNonNull(sources.get(info.getParameter(0).getLong()));
        List<DuckDBColumnType> types = registered.source().types();
        for (int column = 0; column < types.size(); column++) info.addResultColumn("c" + column, types.get(column));
        info.setCardinality(registered.source().rows(), false);
        return registered;
    }

    @Override
    public Running init(DuckDBTableFunctionInitInfo info) {
        int[] columns = new int[(int) info.getColumnCount()];
        for (int vector = 0; vector < columns.length; vector++) columns[vector] = (int) info.getColumnIndex(vector);
        info.setMaxThreads(1);
        return new Running(info.<Registered>getBindData().source().scan(columns));
    }

    @Override
    public long apply(DuckDBTableFunctionCallInfo info, DuckDBDataChunkWriter chunk) {
        try {
            return info.<Running>getInitData().scan().fill(chunk);
        } catch (RuntimeException failure) {
            info.<Registered>getBindData().onFailure().accept(failure);
            throw failure;
        }
    }
}
