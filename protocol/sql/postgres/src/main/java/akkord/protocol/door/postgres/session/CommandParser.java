package akkord.protocol.door.postgres.session;

import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/** Recognises the statements about a session, its transaction and its cursors. All others are queries. */
final class CommandParser {

    private final Tokens in;
    private final int preceding;

    private CommandParser(String statement, int preceding) {
        this.in = new Tokens(statement);
        this.preceding = preceding;
    }

    /** @param preceding the characters before the statement in the client's text */
    static Command parse(String statement, int preceding) {
        CommandParser parser = new CommandParser(statement, preceding);
        try {
            Command command = parser.command();
            parser.in.expectEnd();
            return command;
        } catch (SqlFailure wrong) {
            throw wrong.after(preceding);
        }
    }

    private Command command() {
        if (in.atEnd()) return new Command.Empty();
        if (in.accept("begin")) return new Command.Begin("BEGIN", transactionModes());
        if (in.accept("start", "transaction")) return new Command.Begin("START TRANSACTION", transactionModes());
        if (in.accept("commit") || in.accept("end")) return commit();
        if (in.accept("rollback") || in.accept("abort")) return rollback();
        if (in.accept("savepoint")) return savepoint(new Command.Savepoint("SAVEPOINT"));
        if (in.accept("release")) return savepoint(new Command.Savepoint("RELEASE"));
        if (in.accept("set")) return set();
        if (in.accept("reset")) return new Command.Reset(parameterName(), "RESET");
        if (!in.peek(1).isAny("tables", "topics", "live") && in.accept("show"))
            return new Command.Show(parameterName());
        if (in.accept("declare")) return declare();
        if (in.peek(0).isAny("fetch", "move")) return fetch(in.next().is("move"));
        if (in.accept("close")) return new Command.Close(nameOrAll());
        if (in.accept("copy")) return copy();
        if (in.accept("deallocate", "prepare") || in.accept("deallocate")) return new Command.Deallocate(nameOrAll());
        if (in.accept("discard", "all")) return new Command.DiscardAll();
        if (in.peek(1).isAny("plans", "sequences", "temp", "temporary") && in.accept("discard"))
            return new Command.Accepted(
                    "DISCARD " + in.name().toUpperCase(Locale.ROOT).replace("TEMPORARY", "TEMP"));
        if (in.accept("unlisten", "*")) return new Command.Accepted("UNLISTEN");
        Optional<Command> call = sessionFunction();
        Lexer.Statement text = in.rest();
        return call.orElseGet(() -> query(text));
    }

    /** Recognises a SELECT that is only one call of a function about the session. Consumes no token. */
    private Optional<Command> sessionFunction() {
        int name = in.peek(1).is("pg_catalog") && in.peek(2).is(".") ? 3 : 1;
        if (!in.peek(0).is("select") || !in.peek(name + 1).is("(")) return Optional.empty();
        if (in.peek(name).is(Command.UnlockAll.FUNCTION) && endsCall(name + 2))
            return Optional.of(new Command.UnlockAll());
        List<Token> arguments = List.of(in.peek(name + 2), in.peek(name + 4), in.peek(name + 6));
        boolean setsConfig = in.peek(name).is(Command.SetConfig.FUNCTION)
                && in.peek(name + 3).is(",")
                && in.peek(name + 5).is(",")
                && endsCall(name + 7)
                && arguments.stream().allMatch(CommandParser::isValue);
        return setsConfig
                ? Optional.of(new Command.SetConfig(arguments.get(0), arguments.get(1), arguments.get(2)))
                : Optional.empty();
    }

    private boolean endsCall(int ahead) {
        return in.peek(ahead).is(")") && in.peek(ahead + 1).kind() == Token.Kind.END;
    }

    private static boolean isValue(Token token) {
        return token.kind() == Token.Kind.STRING
                || token.kind() == Token.Kind.PARAMETER
                || token.isAny("true", "false", "null");
    }

    private Command.Query query(Lexer.Statement text) {
        return new Command.Query(text.text(), preceding + in.sql().codePointCount(0, text.start()));
    }

    /** Returns the isolation level among the modes; empty if they name none. */
    private String transactionModes() {
        String isolation = "";
        while (true) {
            if (in.accept("isolation", "level")) isolation = isolationLevel();
            else if (in.peek(0).isAny("work", "transaction", "read", "only", "write", "not", "deferrable", ","))
                in.next();
            else return isolation;
        }
    }

    private String isolationLevel() {
        if (in.accept("repeatable", "read")) return SessionSettings.REPEATABLE_READ;
        if (in.accept("read", "committed") || in.accept("read", "uncommitted")) return SessionSettings.READ_COMMITTED;
        if (!in.peek(0).is("serializable")) throw in.syntaxError(in.peek(0));
        throw new SqlFailure(
                SqlState.FEATURE_NOT_SUPPORTED,
                "the highest isolation level is REPEATABLE READ: topics have no common order of their records");
    }

    private Command setIsolation(String parameter) {
        String isolation = transactionModes();
        return isolation.isEmpty() ? new Command.Accepted("SET") : new Command.Set(parameter, isolation, false);
    }

    private Command commit() {
        transactionModes();
        return new Command.Commit();
    }

    private Command rollback() {
        transactionModes();
        return in.accept("to") ? savepoint(new Command.RollbackToSavepoint()) : new Command.Rollback();
    }

    private Command savepoint(Command command) {
        if (in.peek(1).isName()) in.expect("savepoint");
        in.name();
        return command;
    }

    private Command set() {
        if (in.accept("transaction")) return setIsolation(SessionSettings.ISOLATION);
        if (in.accept("session", "characteristics", "as")) return setIsolation(SessionSettings.DEFAULT_ISOLATION);
        if (in.accept("session", "authorization", "default")) return new Command.Accepted("SET");
        boolean isLocal = !in.accept("session") && in.accept("local");
        String name = parameterName();
        if (!in.accept("to")) in.accept("=");
        if (in.accept("default") || in.accept("local")) return new Command.Reset(name, "SET");
        StringJoiner value = new StringJoiner(", ");
        do {
            String sign = in.accept("-") ? "-" : "";
            if (in.atEnd() || in.peek(0).kind() == Token.Kind.SYMBOL) throw in.syntaxError(in.peek(0));
            value.add(sign + in.next().name());
        } while (in.accept(","));
        return new Command.Set(name, value.toString(), isLocal);
    }

    private String parameterName() {
        if (in.accept("time", "zone")) return "timezone";
        if (in.accept("names")) return "client_encoding";
        if (in.accept("schema")) return "search_path";
        if (in.accept("transaction", "isolation", "level")) return "transaction_isolation";
        if (in.accept("session", "authorization")) return "session_authorization";
        return nameOrAll();
    }

    private String nameOrAll() {
        return in.accept("all") ? Command.ALL : in.name();
    }

    private Command declare() {
        String cursor = in.name();
        boolean isBinary = in.accept("binary");
        in.accept("insensitive");
        if (in.peek(0).is("scroll")) throw forwardOnly();
        in.accept("no", "scroll");
        in.expect("cursor");
        boolean isHeld = !in.accept("without", "hold") && in.accept("with", "hold");
        in.expect("for");
        return new Command.Declare(cursor, query(in.rest()), isBinary, isHeld);
    }

    private Command fetch(boolean isMove) {
        if (in.peek(0).isAny("backward", "prior", "first", "last", "absolute", "relative", "-")
                && in.peek(1).kind() != Token.Kind.END) throw forwardOnly();
        if (!in.accept("next")) in.accept("forward");
        long rows = 1;
        if (in.accept("all")) rows = Long.MAX_VALUE;
        else if (in.peek(0).kind() == Token.Kind.NUMBER) {
            Long count = Longs.tryParse(in.peek(0).text());
            if (count == null) throw in.syntaxError(in.peek(0));
            in.next();
            rows = count;
        }
        if (!in.accept("from")) in.accept("in");
        return new Command.Fetch(in.name(), rows, isMove);
    }

    private Command copy() {
        Command.Query query;
        if (in.peek(0).is("(")) {
            int inside = in.closing(0) - 1;
            in.next();
            query = query(in.take(inside));
            in.expect(")");
        } else {
            int parts = 1;
            while (in.peek(parts).is(".")) parts += 2;
            String table = in.take(parts).text();
            String columns =
                    in.peek(0).is("(") ? in.take(in.closing(0) + 1).text().replaceAll("^\\(|\\)$", "") : "*";
            query = new Command.Query("SELECT " + columns + " FROM " + table, 0);
        }
        if (!in.accept("to", "stdout"))
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED, "COPY only writes to the client: use COPY (query) TO STDOUT");
        return new Command.Copy(query, CopyFormat.parse(in));
    }

    private static SqlFailure forwardOnly() {
        return new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "cursors only move forward");
    }
}
