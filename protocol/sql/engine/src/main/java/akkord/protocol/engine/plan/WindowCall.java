package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A call of {@code tumble(topic, time, size)}, {@code hop(topic, time, slide, size)} or {@code session(topic, time, gap, key...)} in
 * FROM. It yields the topic's rows with {@code window_start} and {@code window_end}, once for each window that a row is in. Times
 * are microseconds since 1970.
 *
 * @param time an expression over the topic's columns
 * @param slide the distance between the starts of windows; 0 for sessions
 * @param size of a window; for sessions the gap
 * @param keys expressions; sessions are separate for each combination of their values
 */
public record WindowCall(String time, long slide, long size, List<String> keys) {

    /** The column of {@link #timed}. */
    public static final String TIME = "__time";

    public static final String INVALID_TIME =
            "no valid time for the window (a number counts as milliseconds since 1970: write to_timestamp(time) for seconds)";

    public static final String WITHOUT_TIME = "no valid time for the window, and so no window";

    /** Whether {@link #TIME} is in the first months of 1970, where the seconds of the years 1973 to 2286 land if they are taken for milliseconds. */
    public static final String IN_SECONDS = TIME + " BETWEEN 100000000000 AND 9999999999999";

    public static final String SECONDS =
            "a time in early 1970: a number counts as milliseconds, so write to_timestamp(time) for seconds";

    private static final int WINDOWS_EACH_ROW_MAX = 10_000;
    private static final long SIZE_MAX = 100L * 366 * 86_400_000_000L;

    /** The end of the year 9999. */
    private static final long TIME_MAX = 253_402_300_799_999_999L;

    static boolean isWindow(JsonNode table) {
        return Set.of("tumble", "hop", "session").contains(Trees.functionName(table.path("function")));
    }

    static List<String> topicPath(JsonNode table) {
        JsonNode topic = table.path("function").path("children").path(0);
        List<String> path = Trees.literal(topic).map(List::of).orElse(Trees.columnPath(topic));
        if (path.isEmpty()) throw usage();
        return path;
    }

    public static WindowCall of(DuckSession duck, TableReference table) {
        JsonNode call = table.node().path("function");
        List<String> arguments = new ArrayList<>();
        call.path("children").forEach(argument -> arguments.add(duck.printExpression(argument)));
        String name = Trees.functionName(call);
        int fixed = name.equals("hop") ? 4 : 3;
        if (arguments.size() < fixed || (arguments.size() > fixed && !name.equals("session"))) throw usage();
        long size = length(duck, arguments.get(fixed - 1));
        if (name.equals("session"))
            return new WindowCall(arguments.get(1), 0, size, arguments.subList(fixed, arguments.size()));
        long slide = length(duck, arguments.get(2));
        if (size % slide != 0 || size / slide > WINDOWS_EACH_ROW_MAX)
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "the size of a hopping window must be a multiple of its slide, and at most " + WINDOWS_EACH_ROW_MAX
                            + " times that");
        return new WindowCall(arguments.get(1), slide, size, List.of());
    }

    private static long length(DuckSession duck, String interval) {
        String micros = duck.value("SELECT CASE WHEN date_part('month', i) = 0 AND date_part('year', i) = 0"
                + " THEN CAST(round(epoch(i) * 1000000) AS BIGINT) END FROM (SELECT CAST(" + interval
                + " AS INTERVAL) AS i)");
        long length = micros == null ? 0 : Long.parseLong(micros);
        if (length < 1000 || length > SIZE_MAX)
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "a window's interval must be at least a millisecond, and have no months or years");
        return length;
    }

    private static SqlFailure usage() {
        return new SqlFailure(SqlState.UNDEFINED_FUNCTION, "wrong arguments for a window")
                .withHint(
                        "Write tumble(topic, time, size), hop(topic, time, slide, size) or session(topic, time, gap, key, ...).");
    }

    public boolean isSession() {
        return slide == 0;
    }

    /**
     * Adds the column {@link #TIME} to a query's rows. It is NULL if the time is missing or invalid.
     *
     * @param refusesSeconds whether a number is invalid if it is {@link #IN_SECONDS}
     * @param ifInvalid an expression that is evaluated for a time that is present but invalid
     */
    public String timed(DuckSession duck, String rows, String alias, boolean refusesSeconds, String ifInvalid) {
        String from = " FROM (" + rows + ") AS " + Lexer.quoteName(alias);
        String type = duck.describe("SELECT " + time + from).get(0).type();
        boolean isNumber = !type.matches("VARCHAR|DATE|TIMESTAMP.*");
        String micros = !isNumber
                ? "epoch_us(TRY_CAST(" + time + " AS TIMESTAMPTZ))"
                : "TRY_CAST(floor(CAST(" + time + " AS DECIMAL(38,6)) * 1000) AS BIGINT)";
        if (type.equals("BIGINT")) micros = "TRY_CAST(CAST(" + time + " AS HUGEINT) * 1000 AS BIGINT)";
        else if (type.equals("DOUBLE")) micros = "TRY_CAST(floor(" + time + " * 1000) AS BIGINT)";
        // The results of a live query have such fields, and may be the input of the next.
        List<String> hidden = duck.describe("SELECT *" + from).stream()
                .map(DuckSession.Column::name)
                .filter(name -> name.matches("(?i)window_(start|end)"))
                .toList();
        return "SELECT *" + (hidden.isEmpty() ? "" : " EXCLUDE (" + String.join(", ", hidden) + ")")
                + " REPLACE (CASE WHEN " + TIME + " BETWEEN 0 AND " + TIME_MAX
                + (refusesSeconds && isNumber ? " AND NOT " + IN_SECONDS : "") + " THEN " + TIME + " WHEN " + time
                + " IS NOT NULL THEN CAST(" + ifInvalid + " AS BIGINT) END AS " + TIME + ")" + " FROM (SELECT *, "
                + micros + " AS " + TIME + from + ") AS " + Lexer.quoteName(alias);
    }

    /**
     * The rows with their windows.
     *
     * @param timed a query with the column {@link #TIME}, which is never NULL
     * @param endAfter only windows that end after this time, and at or before {@code endUpTo}
     */
    public String windows(String timed, String alias, long endAfter, long endUpTo) {
        String bounded = isSession() ? sessions(timed, alias) : hops(timed, endAfter, endUpTo);
        return "SELECT * EXCLUDE (" + TIME + ", __start, __end), make_timestamptz(__start) AS window_start,"
                + " make_timestamptz(__end) AS window_end FROM (" + bounded + ") WHERE __end > " + endAfter
                + " AND __end <= " + endUpTo;
    }

    public String windows(String timed, String alias) {
        return windows(timed, alias, 0, Long.MAX_VALUE / 2);
    }

    /** Generates only the wanted windows of each row, since a live query wants one of the many that a row is in. */
    private String hops(String timed, long endAfter, long endUpTo) {
        String firstEnd = TIME + " - " + TIME + " % " + slide + " + " + slide;
        long wantedFirst = endAfter - endAfter % slide + slide;
        long count = Math.max(0, Math.min(size / slide, (endUpTo - wantedFirst) / slide + 1));
        return "SELECT * EXCLUDE (__step), __end - " + size + " AS __start FROM (SELECT *, greatest(" + firstEnd + ", "
                + wantedFirst
                + ") + __step * " + slide + " AS __end FROM (" + timed + "), range(" + count + ") AS __steps(__step))"
                + " WHERE __end - " + size + " <= " + TIME;
    }

    /** Adds {@code __start} and {@code __end}. A row begins a session if the gap has passed since its key's previous row. */
    public String sessions(String timed, String alias) {
        String byKey = keys.isEmpty() ? "" : "PARTITION BY " + String.join(", ", keys);
        String bySession = "PARTITION BY "
                + String.join("", keys.stream().map(key -> key + ", ").toList()) + "__session";
        String as = ") AS " + Lexer.quoteName(alias);
        String begins = "SELECT *, coalesce(" + TIME + " - lag(" + TIME + ") OVER (" + byKey + " ORDER BY " + TIME
                + ") >= " + size + ", true) AS __begins FROM (" + timed + as;
        String numbered = "SELECT *, count(*) FILTER (WHERE __begins) OVER (" + byKey + " ORDER BY " + TIME
                + ") AS __session FROM (" + begins + as;
        return "SELECT * EXCLUDE (__begins, __session), min(" + TIME + ") OVER (" + bySession + ") AS __start, max("
                + TIME + ") OVER (" + bySession + ") + " + size + " AS __end FROM (" + numbered + as;
    }
}
