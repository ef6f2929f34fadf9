package akkord.protocol.engine.duckdb;

import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.duckdb.DuckDBPreparedStatement;
import org.jspecify.annotations.Nullable;

/** One statement's connection to DuckDB. Its temporary tables and row sources end with it. One thread, except {@link #interrupt}. */
public final class DuckSession implements AutoCloseable {

    /**
     * @param type as DuckDB names it
     * @param postgresType from {@link PostgresTypes#inPlaceOfJson}
     */
    public record Column(String name, String type, String postgresType) {
        public Column(String name, String type) {
            this(name, type, "");
        }
    }

    @FunctionalInterface
    public interface RowReader {
        void read(ResultSet row) throws SQLException;
    }

    @FunctionalInterface
    private interface Use<T> {
        T of(PreparedStatement statement) throws SQLException;
    }

    /** An error of DuckDB. */
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String sql;
        private final transient JsonNode details;

        Failed(String sql, JsonNode details) {
            super(details.path("exception_message").asText(), null, false, false);
            this.sql = sql;
            this.details = details;
        }

        /** Returns the error that DuckDB gives for an unknown column. */
        public static Failed missingColumn(String name) {
            return new Failed(
                    "",
                    Trees.object()
                            .put("exception_type", "binder")
                            .put("exception_message", "Referenced column \"" + name + "\" not found"));
        }

        /** The text that DuckDB was given. */
        public String sql() {
            return sql;
        }

        /** Such as {@code exception_type}, {@code error_subtype}, {@code position} and {@code candidates}; empty if absent. */
        public String detail(String name) {
            return details.path(name).asText();
        }
    }

    private static final long DELETED_ROWS_MAX = 200_000;
    private static final String LOST_ERROR = "Invalid result set";
    private static final int CONVERSION_CHARS_MAX = 4 << 20;

    /** Recent results of {@link #convert}, by function and input. The planner parses the same small templates for every statement. */
    private static final Cache<List<String>, String> CONVERSIONS = CacheBuilder.newBuilder()
            .maximumWeight(CONVERSION_CHARS_MAX)
            .<List<String>, String>weigher((call, result) -> call.get(1).length() + result.length())
            .build();

    private final Connection connection;
    private final ScanFunction scans;
    private final Runnable checkNotCancelled;
    private final List<Long> handles = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();

    /** By their text. Preparing a small query takes several times as long as running it. */
    private final Map<String, PreparedStatement> prepared = new HashMap<>();

    private volatile @Nullable Statement running;
    private volatile @Nullable RuntimeException scanFailure;

    private final Set<String> macros;
    private final java.util.concurrent.atomic.AtomicLong rounded = new java.util.concurrent.atomic.AtomicLong();
    /** One for all casts, so that an expression stays equal to its repetition in GROUP BY. */
    private String roundingCounter = "";

    private String roundingRefusal = "";
    private String inexactCounter = "";
    private volatile boolean isInexact;
    /** A live query would otherwise repeat the notice at each step. */
    private boolean isInexactReported;

    private DuckSession(Connection connection, ScanFunction scans, Set<String> macros, Runnable checkNotCancelled) {
        this.connection = connection;
        this.scans = scans;
        this.macros = macros;
        this.checkNotCancelled = checkNotCancelled;
    }

    static DuckSession open(
            Connection connection,
            ScanFunction scans,
            Set<String> macros,
            String timeZone,
            Runnable checkNotCancelled) {
        DuckSession session = new DuckSession(connection, scans, macros, checkNotCancelled);
        try {
            // The first rows leave only when this buffer is full.
            session.execute("SET SESSION streaming_buffer_size = '128KB'");
            if (!timeZone.isEmpty() && !timeZone.equals("UTC"))
                session.execute("SET SESSION TimeZone = " + Lexer.quoteString(timeZone));
            return session;
        } catch (RuntimeException failed) {
            session.close();
            throw failed instanceof Failed
                    ? new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "unknown time zone \"" + timeZone + "\"")
                    : failed;
        }
    }

    /** Returns the table function call that reads the source. */
    public String register(RowSource source) {
        long handle = scans.register(new ScanFunction.Registered(source, failure -> scanFailure = failure));
        handles.add(handle);
        return ScanFunction.call(handle);
    }

    /** Returns a condition that is never true, and calls {@code counter} for each row for which DuckDB evaluates it. */
    public String counting(Runnable counter, String anyColumn) {
        long handle = scans.register(counter);
        handles.add(handle);
        return ScanFunction.COUNT + "(" + handle + ", coalesce(" + anyColumn + ", 0)) < 0";
    }

    /** Returns the literal by which {@code akkord_fail(description, literal)} ends the statement with this failure, even inside {@code try}. */
    public String failureHandle(Function<String, SqlFailure> ofDescription) {
        long handle = scans.registerFailure(description -> {
            SqlFailure failure = ofDescription.apply(description);
            scanFailure = failure;
            return failure;
        });
        handles.add(handle);
        return "'" + handle + "'";
    }

    /** Runs the action when the statement has ended. */
    public void onClose(Runnable action) {
        closers.add(action);
    }

    /** Whether setup.sql defines it. */
    public boolean hasMacro(String name) {
        return macros.contains(name);
    }

    /** Returns the literal by which the macro {@code pg_count_rounded} counts for {@link #takeNotices}. */
    public String roundingCounter() {
        if (roundingCounter.isEmpty()) roundingCounter = counter(rounded::incrementAndGet);
        return roundingCounter;
    }

    /** Returns the literal by which the macro {@code pg_count_rounded} fails instead of counting. */
    public String roundingRefusal() {
        if (roundingRefusal.isEmpty())
            roundingRefusal = counter(() -> {
                throw new Unsupported("a cast to numeric would round a value to " + ResultType.BARE_NUMERIC_SCALE
                        + " digits after the point; name a scale, as in numeric(38, 18)");
            });
        return roundingRefusal;
    }

    /** Returns the literal by which the macro {@code pg_decimal_operation} reports a rounded result for {@link #takeNotices}. */
    public String inexactCounter() {
        if (inexactCounter.isEmpty()) inexactCounter = counter(() -> isInexact = true);
        return inexactCounter;
    }

    private String counter(Runnable count) {
        long handle = scans.register(count);
        handles.add(handle);
        return "'" + handle + "'";
    }

    /** About the expressions that were evaluated since the last call. */
    public List<SqlNotice> takeNotices() {
        List<String> messages = new ArrayList<>();
        if (rounded.getAndSet(0) > 0)
            messages.add("a cast to numeric has rounded values to " + ResultType.BARE_NUMERIC_SCALE
                    + " digits after the point; name a scale to keep more, as in numeric(38, 18)");
        if (isInexact && !isInexactReported) {
            isInexactReported = true;
            messages.add(
                    "a quotient, an average or a result computed from JSON numbers has more digits than double precision holds, and is rounded;"
                            + " cast the fields to float8 to accept the rounding, or to numeric to keep the digits of sums and products");
        }
        return messages.stream()
                .map(message -> SqlNotice.newBuilder().setMessage(message).build())
                .toList();
    }

    /** Returns the number of rows that it changed, if it is an INSERT or DELETE. */
    public long execute(String sql) {
        return with(sql, statement -> statement.execute() ? 0 : statement.getLargeUpdateCount());
    }

    /** Copies a temporary table that has many deleted rows, which DuckDB does not free. Returns how many it still has. */
    public long reclaim(String table, long deletedRows) {
        if (deletedRows < DELETED_ROWS_MAX) return deletedRows;
        execute("CREATE OR REPLACE TEMP TABLE " + table + " AS FROM " + table);
        return 0;
    }

    public void query(String sql, RowReader reader) {
        with(sql, statement -> {
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) reader.read(rows);
            }
            return true;
        });
    }

    /** Runs a query with one parameter, and keeps it prepared until the session ends. */
    public void queryPrepared(String sql, String parameter, RowReader reader) {
        try {
            PreparedStatement statement = prepared.remove(sql);
            if (statement == null) statement = connection.prepareStatement(sql);
            running = statement;
            statement.setString(1, parameter);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) reader.read(rows);
            }
            // The driver closes a statement that fails.
            prepared.put(sql, statement);
            checkScans();
        } catch (SQLException failed) {
            checkNotCancelled.run();
            checkScans();
            throw new Failed(sql, details(String.valueOf(failed.getMessage())));
        } finally {
            running = null;
        }
    }

    /** The first column of the first row, as text. */
    public @Nullable String value(String sql, String... parameters) {
        return with(sql, statement -> {
                    for (int i = 0; i < parameters.length; i++) statement.setString(i + 1, parameters[i]);
                    try (ResultSet rows = statement.executeQuery()) {
                        return java.util.Optional.ofNullable(rows.next() ? rows.getString(1) : null);
                    }
                })
                .orElse(null);
    }

    /** Binds a query without running it. */
    public List<Column> describe(String sql) {
        return with(sql, statement -> {
            ResultSetMetaData meta = statement.getMetaData();
            List<Column> columns = new ArrayList<>();
            for (int i = 1; i <= meta.getColumnCount(); i++)
                columns.add(new Column(meta.getColumnLabel(i), meta.getColumnTypeName(i)));
            return columns;
        });
    }

    /** Returns the bound plan of a query, or an object with an error if DuckDB cannot serialize it. */
    public JsonNode boundPlan(String sql) {
        for (long handle : handles) sql = scans.replaceWithNulls(sql, handle);
        return Trees.read(String.valueOf(
                value("SELECT json_serialize_plan(CAST(? AS VARCHAR), skip_null := true, skip_empty := true)", sql)));
    }

    public List<String> parameterTypes(String sql) {
        return with(sql, statement -> {
            ParameterMetaData meta = statement.getParameterMetaData();
            List<String> types = new ArrayList<>();
            for (int i = 1; i <= meta.getParameterCount(); i++) types.add(meta.getParameterTypeName(i));
            return types;
        });
    }

    /** The query node of DuckDB's syntax tree for one SELECT. */
    public ObjectNode parse(String sql) {
        JsonNode parsed = Trees.read(convert("SELECT json_serialize_sql(CAST(? AS VARCHAR))", sql));
        if (parsed.path("error").asBoolean())
            throw new Failed(
                    sql,
                    ((ObjectNode) parsed)
                            .put("exception_type", parsed.path("error_type").asText())
                            .put(
                                    "exception_message",
                                    parsed.path("error_message").asText()));
        if (parsed.path("statements").size() != 1)
            throw new SqlFailure(SqlState.SYNTAX_ERROR, "send one statement at a time");
        return (ObjectNode) parsed.path("statements").path(0).path("node");
    }

    /** The inverse of {@link #parse}. DuckDB does not quote every name, so the text is checked for tables that the tree lacks. */
    public String print(JsonNode query) {
        String sql = convert(
                "SELECT json_deserialize_sql(CAST(? AS JSON))",
                "{\"error\":false,\"statements\":[{\"node\":" + Trees.write(query) + "}]}");
        if (!Multisets.containsOccurrences(tables(query), tables(parse(sql))))
            throw new SqlFailure(SqlState.SYNTAX_ERROR, "a name has characters that are not allowed in its place");
        return sql;
    }

    /** Turns a text into a tree or back. The result depends only on the input. */
    private String convert(String query, String input) {
        checkNotCancelled.run();
        List<String> call = List.of(query, input);
        String result = CONVERSIONS.getIfPresent(call);
        if (result != null) return result;
        StringBuilder converted = new StringBuilder();
        queryPrepared(query, input, row -> converted.append(row.getString(1)));
        result = converted.toString();
        CONVERSIONS.put(call, result);
        return result;
    }

    /** The names of the tables and table functions. */
    private static Multiset<String> tables(JsonNode query) {
        Multiset<String> names = HashMultiset.create();
        for (JsonNode table : Trees.all(query, Trees::isTable))
            if (!Set.of("SUBQUERY", "JOIN", "EMPTY", "EXPRESSION_LIST").contains(Trees.type(table)))
                names.add(Trees.functionName(table.path("function")) + "/"
                        + table.path("table_name").asText());
        return names;
    }

    public ObjectNode parseExpression(String expression) {
        return (ObjectNode) parse("SELECT " + expression).path("select_list").path(0);
    }

    /** Returns a call with {@linkplain Trees#copy copies} of the arguments. */
    public ObjectNode call(String function, JsonNode... arguments) {
        ObjectNode call = parseExpression(function + "()");
        for (JsonNode argument : arguments)
            call.withArrayProperty("children").add(((ObjectNode) Trees.copy(argument)).put("alias", ""));
        return call;
    }

    /** In parentheses, and without its alias. */
    public String printExpression(JsonNode expression) {
        ObjectNode query = parse("SELECT 1");
        query.putArray("select_list").add(expression.<ObjectNode>deepCopy().put("alias", ""));
        return "(" + print(query).substring("SELECT ".length()) + ")";
    }

    /** Any thread. */
    public void interrupt() {
        Statement statement = running;
        try {
            if (statement != null) statement.cancel();
        } catch (SQLException closed) {
            // It has ended meanwhile.
            running = null;
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        } finally {
            handles.forEach(scans::remove);
            closers.forEach(Runnable::run);
        }
    }

    private <T> T with(String sql, Use<T> use) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            running = statement;
            checkNotCancelled.run();
            T result = use.of(statement);
            checkScans();
            return result;
        } catch (SQLException failed) {
            checkNotCancelled.run();
            checkScans();
            String message = String.valueOf(failed.getMessage());
            throw new Failed(sql, details(message.endsWith(LOST_ERROR) ? errorOfSecondRun(sql) : message));
        } finally {
            running = null;
        }
    }

    /**
     * The driver's result sets lose an error that comes before the first row. Its chunked results report that one, but end silently
     * at a later one, so they serve only to find the message.
     */
    private String errorOfSecondRun(String sql) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            running = statement;
            checkNotCancelled.run();
            statement.unwrap(DuckDBPreparedStatement.class).query().close();
            return "the statement failed, and did not fail again when it was repeated to find the reason";
        } catch (SQLException failed) {
            checkNotCancelled.run();
            checkScans();
            return String.valueOf(failed.getMessage());
        }
    }

    private void checkScans() {
        RuntimeException failure = scanFailure;
        scanFailure = null;
        if (failure != null) throw failure;
    }

    /** The setting {@code errors_as_json} puts an object into the message. */
    private static JsonNode details(String message) {
        int json = message.indexOf("{\"");
        try {
            JsonNode details = Trees.read(message.substring(Math.max(0, json)));
            if (details.has("exception_message")) return details;
        } catch (IllegalArgumentException plainText) {
            return Trees.object().put("exception_message", message);
        }
        return Trees.object().put("exception_message", message);
    }
}
