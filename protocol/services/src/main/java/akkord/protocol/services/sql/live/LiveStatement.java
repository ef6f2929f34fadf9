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

    /** @param keyColumn empty if the records have no key */
    record Create(String name, boolean mayExist, String topic, String keyColumn, Subscribe query)
            implements LiveStatement {}

    record Pause(String name) implements LiveStatement {}

    record Resume(String name) implements LiveStatement {}

    record Drop(String name, boolean mayBeMissing) implements LiveStatement {}

    /** @param name empty for all */
    record Show(Optional<String> name) implements LiveStatement {}

    /** Empty for any other statement. @param lateness the default */
    static Optional<LiveStatement> parse(String statement, Duration lateness) {
        Tokens in = new Tokens(statement);
        LiveStatement parsed;
        if (in.accept("subscribe")) parsed = query(in, options(in, "lateness", "idle", "start"), lateness, "now");
        else if (in.accept("create", "live", "query")) parsed = create(in, lateness);
        else if (in.accept("pause", "live", "query")) parsed = new Pause(in.name());
        else if (in.accept("resume", "live", "query")) parsed = new Resume(in.name());
        else if (in.accept("drop", "live", "query", "if", "exists")) parsed = new Drop(in.name(), true);
        else if (in.accept("drop", "live", "query")) parsed = new Drop(in.name(), false);
        else if (in.accept("show", "live", "queries")) parsed = new Show(Optional.empty());
        else if (in.accept("describe", "live", "query")) parsed = new Show(Optional.of(in.name()));
        else return Optional.empty();
        in.expectEnd();
        return Optional.of(parsed);
    }

    private static Create create(Tokens in, Duration lateness) {
        boolean mayExist = in.accept("if", "not", "exists");
        String name = in.name();
        if (!name.matches("[\\w.-]{1,200}"))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "a live query's name has up to 200 letters, digits, '.', '_' and '-'");
        StringBuilder topic = new StringBuilder(in.accept("into") ? in.name() : name);
        while (in.accept(".")) topic.append('.').append(in.name());
        Map<String, String> options = options(in, "lateness", "idle", "start", "key");
        in.expect("as");
        return new Create(
                name,
                mayExist,
                topic.toString(),
                options.getOrDefault("key", ""),
                query(in, options, lateness, "earliest"));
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

    private static Subscribe query(Tokens in, Map<String, String> options, Duration usualLateness, String usualStart) {
        String start = options.getOrDefault("start", usualStart);
        if (!List.of("now", "earliest").contains(start))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE, "the option start is 'now' or 'earliest', not '" + start + "'");
        long lateness = millis(options, "lateness", usualLateness.toMillis());
        Lexer.Statement select = in.rest();
        return new Subscribe(
                " ".repeat(in.sql().codePointCount(0, select.start())) + select.text(),
                LiveOptions.newBuilder()
                        .setLatenessMs(lateness)
                        .setIdleMs(millis(options, "idle", Math.max(lateness, IDLE_MIN.toMillis())))
                        .setFromEarliest(start.equals("earliest"))
                        .build());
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
