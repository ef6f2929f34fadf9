package akkord.protocol.engine.duckdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.io.Resources;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.duckdb.DuckDBFunctions;
import org.jspecify.annotations.Nullable;

/** The process's DuckDB: in memory, without access to other programs' files, the network or extensions, and with its settings locked. */
public final class Database {

    private static final int PREPARED_MAX = 32;

    /** The queries that are not in use, least recently used first. */
    private final Map<PreparedQuery.Text, PreparedQuery> prepared = new LinkedHashMap<>();

    private final Connection root;
    private final Set<String> macros = new HashSet<>();
    private final ScanFunction scans = new ScanFunction();

    private Database(EngineSetup setup) throws SQLException, IOException {
        root = new DuckDBDriver().connect("jdbc:duckdb:", settings(setup));
        DuckDBFunctions.tableFunction()
                .withName(ScanFunction.NAME)
                .withParameter(long.class)
                .withProjectionPushdown()
                .withFunction(scans)
                .register(root);
        DuckDBFunctions.scalarFunction()
                .withName(ScanFunction.COUNT)
                .withParameters(long.class, long.class)
                .withReturnType(long.class)
                .withVolatile()
                .withLongFunction(scans::count)
                .register(root);
        define("akkord_json_member", JsonText::member);
        define("akkord_json_text", (json, step) -> {
            String member = step.isEmpty() ? json : JsonText.member(json, step);
            return member == null ? null : JsonText.unquoted(member);
        });
        define("akkord_json_elements", (json, unused) -> JsonText.elements(json));
        define("akkord_jsonb", (json, form) -> Jsonb.valueOf(form).of(json));
        define("akkord_jsonb_key", JsonbKeys::check);
        define("akkord_jsonb_concatenate", Jsonb::concatenate);
        define("akkord_type_name", (type, hasJsonb) -> PostgresTypes.longName(type, Boolean.parseBoolean(hasJsonb)));
        define("akkord_json_build", JsonText::build);
        define("akkord_pattern", RegexFunctions::re2);
        define("akkord_similar", (pattern, unused) -> RegexFunctions.similar(pattern));
        define("akkord_replace", RegexFunctions::replace);
        define("akkord_split", RegexFunctions::split);
        define("akkord_matches", RegexFunctions::matches);
        define("akkord_json_each", (json, unused) -> JsonText.each(json.strip()));
        define("akkord_json_strip_nulls", (json, unused) -> JsonText.withoutNulls(json.strip()));
        define("akkord_jsonb_contains", (whole, part) -> Boolean.toString(Jsonb.contains(whole, part)));
        define("akkord_zoned_text", TimeText::withExactOffset);
        define("akkord_to_text", (value, type) -> Notation.of(type).text(value));
        define("akkord_to_json", (value, type) -> Notation.of(type).json(value));
        define("akkord_jsonb_parts", (value, formAndType) -> {
            String[] call = formAndType.split(" ", 2);
            return Notation.of(call[1]).converted(value, Jsonb.valueOf(call[0]));
        });
        define(
                "akkord_decimal",
                (operation, handle) -> Decimals.compute(operation, () -> {
                    if (!handle.isEmpty()) scans.count(Long.parseLong(handle), 0);
                }));
        define("akkord_timestamp_text", (text, unused) -> TimeText.forCast(text));
        define("akkord_rounded_time", (text, unused) -> TimeText.rounded(text));
        define("akkord_interval_quotient", IntervalDivision::divide);
        define("akkord_numeric_text", NumericText::text);
        define("akkord_numeric_json", NumericText::json);
        define("akkord_numeric_sum", NumericText::sum);
        define("akkord_numeric_operation", NumericText::compute);
        define("akkord_numeric_addend", (number, unused) -> NumericText.addend(number));
        define("akkord_numeric_key", (number, unused) -> NumericText.sortKey(number));
        define("akkord_written_number", NumericText::written);
        define("akkord_refuse", (message, unused) -> {
            throw new Unsupported(message);
        });
        define("akkord_plain_number", (number, unused) -> Decimals.plain(number));
        define("akkord_long_number", (json, handle) -> {
            if (JsonText.hasLongNumber(json)) scans.count(Long.parseLong(handle), 0);
            return null;
        });
        define("akkord_fail", (description, handle) -> scans.fail(Long.parseLong(handle), description));
        define("akkord_rounded", (number, handle) -> {
            scans.count(Long.parseLong(handle), 0);
            return number;
        });
        try (Statement statement = root.createStatement()) {
            statement.execute("SET GLOBAL allowed_directories = ["
                    + Lexer.quoteString(filesFolder(setup).toString()) + "]");
            String script =
                    Resources.toString(Resources.getResource(Database.class, "/akkord/engine/setup.sql"), UTF_8);
            for (Lexer.Statement step : Lexer.statements(script)) {
                statement.execute(step.text());
                if (step.text().startsWith("CREATE MACRO"))
                    macros.add(step.text().split("[\\s(]+", 4)[2]);
            }
        }
    }

    /** Returns the only folder whose files DuckDB may read and write. No statement of a user can name a file. */
    public static Path filesFolder(EngineSetup setup) {
        return Path.of(setup.getFolder(), "files").toAbsolutePath();
    }

    /** Defines a function of two texts, which gives NULL if one is NULL. */
    private void define(String name, BiFunction<String, String, @Nullable String> function) throws SQLException {
        DuckDBFunctions.scalarFunction()
                .withName(name)
                .withParameters(String.class, String.class)
                .withReturnType(String.class)
                .withVectorizedFunction((in, out) -> {
                    org.duckdb.DuckDBReadableVector first = in.vector(0);
                    org.duckdb.DuckDBReadableVector second = in.vector(1);
                    @Nullable String[] results = new String[(int) in.rowCount()];
                    for (int row = 0; row < results.length; row++)
                        if (!first.isNull(row) && !second.isNull(row))
                            results[row] = function.apply(first.getString(row), second.getString(row));
                    out.setStrings(0, results);
                })
                .register(root);
    }

    /** @throws SqlFailure if DuckDB cannot be loaded here */
    public static Database open(EngineSetup setup) {
        try {
            return new Database(setup);
        } catch (LinkageError missing) {
            throw new SqlFailure(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "SQL is not available on this node: DuckDB's library cannot be loaded on "
                                    + System.getProperty("os.name") + " " + System.getProperty("os.arch") + " ("
                                    + com.google.common.base.Throwables.getRootCause(missing) + ")")
                    .withHint("docs/reference/sql.md lists the platforms, and says where the library goes.");
        } catch (SQLException | IOException failed) {
            throw new IllegalStateException("DuckDB did not start", failed);
        } finally {
            deleteUnpackedLibrary(setup);
        }
    }

    /** @param checkNotCancelled throws if the statement is cancelled */
    public DuckSession session(String timeZone, Runnable checkNotCancelled) {
        try {
            return DuckSession.open(
                    root.unwrap(DuckDBConnection.class).duplicate(), scans, macros, timeZone, checkNotCancelled);
        } catch (SQLException failed) {
            throw new IllegalStateException("DuckDB refuses a connection", failed);
        }
    }

    /** Runs {@code use} with the prepared query of this text, and keeps that for the next call. Such calls take turns. */
    public synchronized long withPrepared(
            PreparedQuery.Text text, Supplier<ResultRows> result, ToLongFunction<PreparedQuery> use) {
        PreparedQuery query = prepared.remove(text);
        if (query == null) query = new PreparedQuery(session(text.timeZone(), () -> {}), text, result.get());
        if (prepared.size() == PREPARED_MAX)
            Objects.requireNonNull(prepared.remove(prepared.keySet().iterator().next()))
                    .close();
        try {
            long rows = use.applyAsLong(query);
            prepared.put(text, query);
            return rows;
        } catch (RuntimeException failed) {
            query.close();
            throw failed;
        }
    }

    private static Properties settings(EngineSetup setup) {
        Properties settings = new Properties();
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        settings.setProperty("allow_community_extensions", "false");
        settings.setProperty(
                "temp_directory", Path.of(setup.getFolder(), "spill").toString());
        settings.setProperty("max_temp_directory_size", setup.getSpillBytesMax() + "B");
        settings.setProperty("memory_limit", setup.getMemoryBytesMax() + "B");
        settings.setProperty("threads", Integer.toString(setup.getThreads()));
        // Fixes the form of the syntax tree.
        settings.setProperty("storage_compatibility_version", "v1.5.0");
        settings.setProperty(DuckDBDriver.JDBC_STREAM_RESULTS, "true");
        return settings;
    }

    /** A loaded library stays mapped. Windows refuses, and the file then goes with the folder. */
    private static void deleteUnpackedLibrary(EngineSetup setup) {
        File[] libraries = new File(setup.getFolder()).listFiles((folder, name) -> name.startsWith("libduckdb"));
        for (File library : Objects.requireNonNullElse(libraries, new File[0])) library.delete();
    }
}
