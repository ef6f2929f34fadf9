package akkord.protocol.door.postgres.session;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The run-time parameters of a session, as SET and SHOW see them. A value that Akkord would not honour is refused. */
public final class SessionSettings {

    static final String ISOLATION = "transaction_isolation";
    static final String DEFAULT_ISOLATION = "default_transaction_isolation";
    static final String READ_COMMITTED = "read committed";
    static final String REPEATABLE_READ = "repeatable read";

    private static final String ISOLATION_LEVELS = "read (un)?committed|" + REPEATABLE_READ;
    private static final String SCHEMA = "\"?(\\$user|pg_catalog|public)\"?";
    private static final String TIME_ZONE = "TimeZone";
    private static final String TIMEOUT = "statement_timeout";
    private static final String LENIENT = "lenient";
    private static final int VALUE_CHARS_MAX = 200;

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9}) *(ms|s|min|h|)");
    private static final Pattern POSIX_ZONE = Pattern.compile("(?:GMT|UTC)([+-])0?(\\d{1,2})(?::00)?");
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([\\w-]+)=(\\S*)");

    /**
     * @param allowed a pattern for the values that SET accepts, in any case
     * @param isFixed the accepted values all mean the initial one
     * @param isReported the client is told of each change
     */
    private record Parameter(String name, String initial, String allowed, boolean isFixed, boolean isReported) {}

    private static final List<Parameter> PARAMETERS = List.of(
            new Parameter("application_name", "", ".*", false, true),
            // PostgreSQL ignores the punctuation in an encoding's name, and asyncpg sends it in quotes.
            new Parameter("client_encoding", "UTF8", "\\W*(utf[-_]?8|unicode|sql_ascii)\\W*", true, true),
            new Parameter("DateStyle", "ISO, MDY", "iso(, *(mdy|dmy|ymd))?", true, true),
            new Parameter("default_transaction_read_only", "on", "on|off|true|false", true, true),
            new Parameter("in_hot_standby", "off", "off", true, true),
            new Parameter("integer_datetimes", "on", "on", true, true),
            new Parameter("IntervalStyle", "postgres", "postgres", true, true),
            new Parameter("is_superuser", "off", "off", true, true),
            new Parameter("server_encoding", "UTF8", "utf8", true, true),
            new Parameter("server_version", "", "", true, true),
            new Parameter("session_authorization", "", "", true, true),
            new Parameter("standard_conforming_strings", "on", "on|true", true, true),
            new Parameter(TIME_ZONE, "UTC", ".+", false, true),
            new Parameter("bytea_output", "hex", "hex", true, false),
            new Parameter("client_min_messages", "notice", "debug\\d?|log|notice|warning", false, false),
            new Parameter(DEFAULT_ISOLATION, READ_COMMITTED, ISOLATION_LEVELS, false, false),
            new Parameter("extra_float_digits", "1", "[123]", false, false),
            new Parameter("jit", "off", "on|off|true|false", true, false),
            new Parameter(LENIENT, "off", "on|off|true|false", false, false),
            new Parameter("lock_timeout", "0", DURATION.pattern(), false, false),
            new Parameter("max_identifier_length", "255", "255", true, false),
            // postgres_fdw and pg_dump leave out public, and name the schema of each table.
            new Parameter("search_path", "public", "(" + SCHEMA + "(, *" + SCHEMA + ")*)?", true, false),
            new Parameter("server_version_num", "150000", "150000", true, false),
            new Parameter(TIMEOUT, "0", DURATION.pattern(), false, false),
            // Empty unless the transaction has a level of its own.
            new Parameter(ISOLATION, "", ISOLATION_LEVELS, false, false),
            new Parameter("transaction_read_only", "on", "on|off|true|false", true, false));

    private final Map<String, String> initial;
    private final Map<String, String> reported = new HashMap<>();
    private Map<String, String> values = new LinkedHashMap<>();

    /** The values after a commit and after a rollback of the open transaction. */
    private Map<String, String> afterCommit;

    private Map<String, String> afterRollback;

    /** @param startup the parameters of the startup message */
    public SessionSettings(Map<String, String> startup, String user, String version) {
        for (Parameter parameter : PARAMETERS) values.put(parameter.name(), parameter.initial());
        values.put("server_version", "15.0 (Akkord " + version + ")");
        values.put("session_authorization", user.substring(0, Math.min(user.length(), VALUE_CHARS_MAX)));
        afterCommit = new LinkedHashMap<>(values);
        startup.forEach((name, value) -> {
            if (!List.of("user", "database", "options").contains(name)) set(name, value);
        });
        for (Matcher option = OPTION.matcher(startup.getOrDefault("options", "")); option.find(); )
            set(option.group(1).replace('-', '_'), option.group(2));
        initial = Map.copyOf(values);
        afterRollback = new LinkedHashMap<>(values);
    }

    /** The spelling of a parameter's name in SHOW's result. */
    static String canonical(String name) {
        return parameter(name).name();
    }

    String get(String name) {
        String value = values.getOrDefault(canonical(name), "");
        return value.isEmpty() && canonical(name).equals(ISOLATION) ? get(DEFAULT_ISOLATION) : value;
    }

    /** Returns the value that the session began with. */
    String initial(String name) {
        return initial.getOrDefault(canonical(name), "");
    }

    boolean isRepeatableRead() {
        return get(ISOLATION).equalsIgnoreCase(REPEATABLE_READ);
    }

    Map<String, String> all() {
        Map<String, String> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.keySet().forEach(name -> sorted.put(name, get(name)));
        return sorted;
    }

    void set(String name, String value) {
        setLocal(name, value);
        if (!canonical(name).equals(ISOLATION)) afterCommit.put(canonical(name), get(name));
    }

    /** Until the transaction ends. */
    void setLocal(String name, String value) {
        Parameter parameter = parameter(name);
        if (value.length() > VALUE_CHARS_MAX || !value.matches("(?is)" + parameter.allowed()))
            throw invalid(parameter.name(), value);
        if (!parameter.isFixed())
            values.put(parameter.name(), parameter.name().equals(TIME_ZONE) ? zone(value) : value);
    }

    void reset(String name) {
        String value = initial(name);
        values.put(canonical(name), value);
        afterCommit.put(canonical(name), value);
    }

    void resetAll() {
        for (String name : initial.keySet()) if (!name.equals(ISOLATION)) reset(name);
    }

    void commit() {
        restore(afterCommit);
    }

    void rollback() {
        restore(afterRollback);
    }

    /** Passes on the reported parameters that have changed since the last call. */
    void report(BiConsumer<String, String> client) {
        for (Parameter parameter : PARAMETERS) {
            String value = get(parameter.name());
            if (parameter.isReported() && !value.equals(reported.put(parameter.name(), value)))
                client.accept(parameter.name(), value);
        }
    }

    String timeZone() {
        return get(TIME_ZONE);
    }

    boolean isLenient() {
        return get(LENIENT).matches("(?i)on|true");
    }

    int timeoutMillis() {
        Matcher duration = DURATION.matcher(get(TIMEOUT).toLowerCase(Locale.ROOT));
        if (!duration.matches()) return 0;
        long unit = Map.of("s", 1000L, "min", 60_000L, "h", 3_600_000L).getOrDefault(duration.group(2), 1L);
        return (int) Math.min(Integer.MAX_VALUE, unit * Long.parseLong(duration.group(1)));
    }

    private void restore(Map<String, String> state) {
        values = new LinkedHashMap<>(state);
        afterCommit = new LinkedHashMap<>(state);
        afterRollback = new LinkedHashMap<>(state);
    }

    /** GMT+2 is west of Greenwich in PostgreSQL, as Etc/GMT+2 is everywhere. */
    private static String zone(String value) {
        Matcher posix = POSIX_ZONE.matcher(value);
        String name = posix.matches() ? "Etc/GMT" + posix.group(1) + posix.group(2) : value;
        return ZoneId.getAvailableZoneIds().stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> invalid(TIME_ZONE, value).withHint("Name a zone, such as UTC or Europe/Berlin."));
    }

    private static Parameter parameter(String name) {
        for (Parameter parameter : PARAMETERS) if (parameter.name().equalsIgnoreCase(name)) return parameter;
        throw new SqlFailure(SqlState.UNDEFINED_OBJECT, "unrecognized configuration parameter \"" + name + "\"");
    }

    private static SqlFailure invalid(String name, String value) {
        return new SqlFailure(
                SqlState.INVALID_PARAMETER_VALUE,
                "unsupported value for parameter \"" + name + "\": \"" + value + "\"");
    }
}
