package akkord.protocol.engine.dialect;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Unsupported;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.NearestName;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import com.google.common.primitives.Ints;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives an error of DuckDB a SQLSTATE, a position in the client's text, and a hint. */
public final class ErrorDialect {

    private static final int MESSAGE_CHARS_MAX = 2000;

    private static final Pattern MISSING_COLUMN = Pattern.compile(
            "(?:Referenced column|does not have a column named|Column) \"([^\"]*)\"(?= not found|\\s|$)");
    private static final Pattern MISSING_OBJECT =
            Pattern.compile("(Function|Type) with name \"?([^\" ]*)\"? (?:does not exist|is not in the catalog)");
    /** The driver puts the class of an exception from one of our functions before its message. */
    private static final Pattern REFUSAL = Pattern.compile("^[^\"']*akkord\\.protocol\\.[\\w.$]+: (.{1,500})");

    private static final Pattern SUGGESTION = Pattern.compile("Did you mean \"([^\"]*)\"");

    /** The first whose pattern occurs in the error's type and message decides. */
    private static final List<Rule> RULES = List.of(
            new Rule("^parser", SqlState.SYNTAX_ERROR),
            new Rule("^out of memory", SqlState.OUT_OF_MEMORY),
            new Rule("^interrupt", SqlState.QUERY_CANCELED),
            new Rule("division by zero|modulo by zero", SqlState.DIVISION_BY_ZERO),
            new Rule("more than one row returned", SqlState.CARDINALITY_VIOLATION),
            new Rule("^out of range|out of range for", SqlState.NUMERIC_VALUE_OUT_OF_RANGE),
            new Rule("^conversion|malformed json", SqlState.INVALID_TEXT_REPRESENTATION),
            new Rule("^binder.*ambiguous reference", SqlState.AMBIGUOUS_COLUMN),
            new Rule("^binder.*(group by|aggregate)", SqlState.GROUPING_ERROR),
            new Rule("^binder.*referenced table", SqlState.UNDEFINED_TABLE),
            new Rule(
                    "^binder.*(no function matches|could not choose|cannot compare|does not support)",
                    SqlState.UNDEFINED_FUNCTION),
            new Rule("^binder.*cannot (mix|combine)|^mismatch type|^invalid type", SqlState.DATATYPE_MISMATCH),
            new Rule("^binder|^catalog", SqlState.SYNTAX_ERROR_OR_ACCESS_RULE_VIOLATION),
            new Rule("^not implemented", SqlState.FEATURE_NOT_SUPPORTED),
            new Rule("^permission", SqlState.INSUFFICIENT_PRIVILEGE),
            new Rule("^invalid|^decimal|^syntax|^object size|^divide", SqlState.DATA_EXCEPTION),
            new Rule("^io", SqlState.SYSTEM_ERROR));

    private record Rule(String pattern, SqlState state) {}

    private final String statement;

    /** @param statement as the client wrote it */
    public ErrorDialect(String statement) {
        this.statement = statement;
    }

    public static boolean lacksSpillSpace(DuckSession.Failed failed) {
        return failed.detail("exception_message").contains("max_temp_directory_size");
    }

    /** Returns the types of a call's arguments, if the error says that the function does not take them. */
    public static Optional<String> rejectedArguments(DuckSession.Failed failed, String function) {
        Matcher types = Pattern.compile("No function matches.*?\\b" + function + "\"?\\((.*)\\)'")
                .matcher(failed.detail("exception_message"));
        return types.find() ? Optional.of(types.group(1)) : Optional.empty();
    }

    public static Optional<String> missingColumn(DuckSession.Failed failed) {
        Matcher column = MISSING_COLUMN.matcher(failed.detail("exception_message"));
        boolean isMissing = failed.detail("exception_type").equalsIgnoreCase("binder")
                && column.find()
                && !failed.detail("exception_message").contains("GROUP BY");
        return isMissing ? Optional.of(column.group(1)) : Optional.empty();
    }

    /** @param columns those of the statement's topics, among which the nearest name is sought */
    public SqlFailure explain(DuckSession.Failed failed, List<String> columns) {
        String text = failed.detail("exception_message");
        Optional<String> column = missingColumn(failed);
        if (column.isPresent()) {
            List<String> names = new java.util.ArrayList<>(columns);
            for (String candidate : failed.detail("candidates").split(",", -1))
                names.add(candidate.substring(candidate.lastIndexOf('.') + 1).replace("\"", ""));
            names.removeIf(name ->
                    name.equals(column.get()) || (name.equalsIgnoreCase(column.get()) && !columns.contains(name)));
            return new SqlFailure(SqlState.UNDEFINED_COLUMN, "column \"" + column.get() + "\" does not exist")
                    .withHint(NearestName.to(column.get(), names)
                            .map(name -> "Perhaps you meant the column \"" + name + "\".")
                            .orElse(""))
                    .at(positionOf(column.get()));
        }
        Matcher object = MISSING_OBJECT.matcher(text);
        if (object.find()) {
            Matcher suggestion = SUGGESTION.matcher(text);
            String kind = object.group(1).toLowerCase(Locale.ROOT);
            return new SqlFailure(
                            kind.equals("type") ? SqlState.UNDEFINED_OBJECT : SqlState.UNDEFINED_FUNCTION,
                            kind + " \"" + object.group(2) + "\" does not exist")
                    .withHint(suggestion.find() ? "Perhaps you meant \"" + suggestion.group(1) + "\"." : "")
                    .at(positionOf(object.group(2)));
        }
        Matcher refusal = REFUSAL.matcher(text);
        if (refusal.find())
            return new SqlFailure(
                    text.contains(Unsupported.class.getName())
                            ? SqlState.FEATURE_NOT_SUPPORTED
                            : SqlState.DATA_EXCEPTION,
                    refusal.group(1));
        String searched = (failed.detail("exception_type") + ": " + text).toLowerCase(Locale.ROOT);
        SqlState state = RULES.stream()
                .filter(rule ->
                        Pattern.compile(rule.pattern()).matcher(searched).find())
                .map(Rule::state)
                .findFirst()
                .orElse(SqlState.INTERNAL_ERROR);
        if (state == SqlState.OUT_OF_MEMORY)
            return new SqlFailure(
                    state,
                    lacksSpillSpace(failed)
                            ? "the statement was ended because it needed more temporary disk space than akkord.sql.spill-size-max"
                            : "the statement was ended because it needed more memory than akkord.sql.memory-max allows");
        if (state == SqlState.DIVISION_BY_ZERO) return new SqlFailure(state, "division by zero");
        String message = text.lines().findFirst().orElse("");
        return new SqlFailure(state, message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)))
                .withHint(
                        message.equals("syntax error at or near \"-\"")
                                ? "A name with a dash needs double quotes: \"page-views\"."
                                : "")
                .at(position(failed, state == SqlState.SYNTAX_ERROR));
    }

    /** Of the first name or string with this text; 0 if there is none. */
    public int positionOf(String name) {
        return position(name, 0);
    }

    /** DuckDB reports a byte in the translated text. The same occurrence of the token there is sought in the client's. */
    private int position(DuckSession.Failed failed, boolean mayBeAtEnd) {
        Integer offset = Ints.tryParse(failed.detail("position"));
        if (offset == null) return 0;
        byte[] sql = failed.sql().getBytes(UTF_8);
        int index = new String(Arrays.copyOf(sql, Math.min(offset, sql.length)), UTF_8).length();
        List<Token> tokens = Lexer.tokens(failed.sql());
        Optional<Token> near =
                tokens.stream().filter(token -> token.end() > index).findFirst();
        if (near.isEmpty())
            return mayBeAtEnd
                    ? statement
                                    .stripTrailing()
                                    .codePointCount(0, statement.stripTrailing().length())
                            + 1
                    : 0;
        String text = near.get().text();
        // Only the parser sees the tokens in the client's order.
        if (!mayBeAtEnd) return near.get().kind() == Token.Kind.SYMBOL ? 0 : positionOf(text);
        return position(
                text,
                tokens.stream()
                        .filter(token -> token.end() <= index && token.text().equalsIgnoreCase(text))
                        .count());
    }

    private int position(String text, long skipped) {
        List<Token> same = Lexer.tokens(statement).stream()
                .filter(token -> token.text().equalsIgnoreCase(text))
                .toList();
        return same.isEmpty() ? 0 : new Tokens(statement).position(same.get((int) Math.min(skipped, same.size() - 1)));
    }
}
