package akkord.protocol.services.sql.live;

import akkord.protocol.grpc.engine.LiveOptions;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A statement about live queries. */
public sealed interface LiveStatement {

    /** The shortest idle time that is derived from the lateness. */
    Duration IDLE_MIN = Duration.ofMillis(500);

    Duration OPTION_MAX = Duration.ofDays(36_500);

    /** @param select the statement with blanks for all before its SELECT, so that the positions of errors hold */
    record Subscribe(String select, LiveOptions options) implements LiveStatement {}

    /** @param select as in {@link Subscribe} */
    record Create(String name, boolean mayExist, String topic, Map<String, String> options, String select)
            implements LiveStatement {}

    /** @param select blank to keep the text */
    record Alter(String name, Map<String, String> options, String select) implements LiveStatement {}

    record Pause(String name) implements LiveStatement {}

    record Resume(String name) implements LiveStatement {}

    record Retry(String name) implements LiveStatement {}

    record Drop(String name, boolean mayBeMissing) implements LiveStatement {}

    /** @param name empty for all */
    record Show(Optional<String> name) implements LiveStatement {}

    /** Empty for any other statement. @param lateness the default */
    static Optional<LiveStatement> parse(String statement, Duration lateness) {
        Tokens in = new Tokens(statement);
        LiveStatement parsed;
        if (in.accept("subscribe")) {
            LiveOptions options = with(options(in, "lateness", "idle", "start", "lenient"), usual(lateness, false));
            parsed = new Subscribe(select(in), options);
        } else if (in.accept("alter", "live", "query")) parsed = alter(in);
        else if (in.accept("create", "live", "query")) parsed = create(in);
        else if (in.accept("pause", "live", "query")) parsed = new Pause(in.name());
        else if (in.accept("resume", "live", "query")) parsed = new Resume(in.name());
        else if (in.accept("retry", "live", "query")) parsed = new Retry(in.name());
        else if (in.accept("drop", "live", "query", "if", "exists")) parsed = new Drop(in.name(), true);
        else if (in.accept("drop", "live", "query")) parsed = new Drop(in.name(), false);
        else if (in.accept("show", "live", "queries")) parsed = new Show(Optional.empty());
        else if (in.accept("describe", "live", "query")) parsed = new Show(Optional.of(in.name()));
        else return Optional.empty();
        in.expectEnd();
        return Optional.of(parsed);
    }

    private static Create create(Tokens in) {
        boolean mayExist = in.accept("if", "not", "exists");
        String name = in.name();
        if (!name.matches("[\\w.-]{1,200}"))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "a live query's name has up to 200 letters, digits, '.', '_' and '-'");
        StringBuilder topic = new StringBuilder(in.accept("into") ? in.name() : name);
        while (in.accept(".")) topic.append('.').append(in.name());
        Map<String, String> options = namedOptions(in);
        in.expect("as");
        return new Create(name, mayExist, topic.toString(), options, select(in));
    }

    private static Alter alter(Tokens in) {
        String name = in.name();
        Map<String, String> options = namedOptions(in);
        if (!in.atEnd()) {
            in.expect("as");
            if (in.atEnd()) throw in.syntaxError(in.peek(0));
        }
        return new Alter(name, options, select(in));
    }

    private static Map<String, String> namedOptions(Tokens in) {
        Map<String, String> options = options(in, "lateness", "idle", "start", "key", "errors", "format", "lenient");
        if (!List.of("json", "schema").contains(options.getOrDefault("format", "json")))
            throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "the option format is 'json' or 'schema'");
        return options;
    }

    private static Map<String, String> options(Tokens in, String... known) {
        Map<String, String> options = new HashMap<>();
        if (!in.accept("with", "(")) return options;
        do {
            Token name = in.peek(0);
            if (!List.of(known).contains(in.name()))
                throw in.syntaxError(name).withHint("The options are " + String.join(", ", known) + ".");
            in.expect("=");
            in.accept("interval");
            if (in.peek(0).kind() != Token.Kind.STRING)
                throw in.syntaxError(in.peek(0)).withHint("Put the value in single quotes.");
            options.put(name.name(), in.next().text());
        } while (in.accept(","));
        in.expect(")");
        return options;
    }

    private static String select(Tokens in) {
        Lexer.Statement select = in.rest();
        return " ".repeat(in.sql().codePointCount(0, select.start())) + select.text();
    }

    static LiveOptions usual(Duration lateness, boolean fromEarliest) {
        return LiveOptions.newBuilder()
                .setLatenessMs(lateness.toMillis())
                .setIdleMs(Math.max(lateness.toMillis(), IDLE_MIN.toMillis()))
                .setFromEarliest(fromEarliest)
                .build();
    }

    /** The options that the engine applies, changed as a statement says. */
    static LiveOptions with(Map<String, String> options, LiveOptions before) {
        long lateness = millis(options, "lateness", before.getLatenessMs());
        LiveOptions.Builder after = before.toBuilder()
                .setLatenessMs(lateness)
                .setIdleMs(millis(
                        options,
                        "idle",
                        options.containsKey("lateness")
                                ? Math.max(lateness, IDLE_MIN.toMillis())
                                : before.getIdleMs()));
        String lenient = options.getOrDefault("lenient", before.getLenient() ? "on" : "off");
        if (!lenient.matches("on|off|true|false"))
            throw new SqlFailure(SqlState.INVALID_PARAMETER_VALUE, "the option lenient is 'on' or 'off'");
        after.setLenient(lenient.matches("on|true"));
        String start = options.get("start");
        if (start == null) return after.build();
        try {
            long timestamp = List.of("now", "earliest").contains(start)
                    ? 0
                    : Math.max(
                            1, java.time.OffsetDateTime.parse(start).toInstant().toEpochMilli());
            if (timestamp <= System.currentTimeMillis())
                return after.setFromEarliest(start.equals("earliest"))
                        .setFromTimestampMs(timestamp)
                        .build();
        } catch (java.time.DateTimeException | ArithmeticException notATime) {
            throw invalidStart(start);
        }
        throw invalidStart(start);
    }

    private static SqlFailure invalidStart(String start) {
        return new SqlFailure(
                SqlState.INVALID_PARAMETER_VALUE,
                "the option start is 'now', 'earliest' or a past time such as '2026-03-01T12:00:00Z', not '" + start
                        + "'");
    }

    private static long millis(Map<String, String> options, String name, long otherwise) {
        String text = options.get(name);
        if (text == null) return otherwise;
        SqlFailure invalid = new SqlFailure(
                SqlState.INVALID_PARAMETER_VALUE,
                "the option " + name + " is a time such as '5 seconds', not '" + text + "'");
        try {
            Duration time = ConfigValueFactory.fromAnyRef(text).atKey(name).getDuration(name);
            if (time.isNegative() || time.compareTo(OPTION_MAX) > 0) throw invalid;
            return time.toMillis();
        } catch (ConfigException notATime) {
            throw invalid;
        }
    }
}
