package akkord.protocol.engine.plan;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.PreparedQuery;
import akkord.protocol.engine.duckdb.RowSource;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.engine.topic.Topics;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code SELECT columns FROM table WHERE key = value}, for a topic that is a table. It needs no planning, and its query has the same text
 * for every key, so that it can stay prepared. The {@link Planner} takes all other statements, and reports all errors.
 *
 * @param sql has the key as its parameter
 */
public record KeyLookup(String sql, List<DuckSession.Column> columns, RowSource rows, String key) {
    /** These words mean something else than a field of their name. */
    private static final Pattern NO_COLUMN = Pattern.compile(
            "(?i)null|true|false|current_.*|session_user|localtime(stamp)?|(transaction|statement)_timestamp");

    private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,17}");

    /** Finds the key's record, if the statement has this form. */
    public static Optional<KeyLookup> of(SqlRequest request, Topics topics) {
        Tokens in = new Tokens(request.getStatement());
        if (!in.next().is("select") || Planner.hasLookalikes(request.getStatement())) return Optional.empty();
        List<Token> selected = new ArrayList<>(List.of(in.next()));
        while (in.peek(0).is(",")) {
            in.next();
            selected.add(in.next());
        }
        if (!in.peek(0).is("from")
                || !in.peek(1).isName()
                || !in.peek(2).is("where")
                || !in.peek(4).is("=")
                || in.peek(in.peek(6).is(";") ? 7 : 6).kind() != Token.Kind.END
                || Catalog.has("", in.peek(1).name())) return Optional.empty();
        return table(topics, in.peek(1).name())
                .flatMap(topic -> of(topic, selected, in.peek(3), value(in.peek(5), request)));
    }

    private static Optional<TopicSnapshot> table(Topics topics, String name) {
        try {
            return Optional.of(topics.get(name))
                    .filter(topic ->
                            !topic.keyColumn().isEmpty() && topic.view().isEmpty());
        } catch (SqlFailure refused) {
            // The planner adds the position in the statement.
            if (refused.state() == SqlState.UNDEFINED_TABLE || refused.state() == SqlState.INSUFFICIENT_PRIVILEGE)
                return Optional.empty();
            throw refused;
        }
    }

    private static Optional<KeyLookup> of(
            TopicSnapshot topic, List<Token> selected, Token keyName, SqlParameter value) {
        if (!keyName.name().equals("_key") && !keyName.name().equals(topic.keyColumn())) return Optional.empty();
        ReadRange range = ReadRange.ALL.withKeys(List.of(value.getText())).forLatest(true);
        Optional<DuckSession.Column> key =
                column(topic.knownTable(), keyName).filter(column -> isKey(value, column.type()));
        if (key.isEmpty() || !topic.isLookup(range)) return Optional.empty();
        TopicTable table = topic.table(range);
        List<DuckSession.Column> columns = new ArrayList<>();
        for (Token name : selected) {
            List<DuckSession.Column> named = name.is("*")
                    ? table.columns()
                    : column(table, name).stream().toList();
            if (named.isEmpty()) return Optional.empty();
            columns.addAll(named);
        }
        if (!key.equals(column(table, keyName)) || !topic.isLookup(range)) return Optional.empty();
        String sql = columns.stream()
                        .map(column -> Lexer.quoteName(column.name()))
                        .collect(Collectors.joining(", ", "SELECT ", " FROM ("))
                + table.select(PreparedQuery.SCAN) + ") WHERE CAST("
                + Lexer.quoteName(key.get().name()) + " AS VARCHAR) = CAST(? AS VARCHAR)";
        return Optional.of(new KeyLookup(sql, columns, topic.latestRows(table, range), value.getText()));
    }

    private static Optional<DuckSession.Column> column(TopicTable table, Token name) {
        boolean isRenamed = table.fields().stream()
                .anyMatch(field ->
                        field.name().equals(name.name()) && !field.column().equals(field.name()));
        if (!name.isName() || isRenamed || NO_COLUMN.matcher(name.name()).matches()) return Optional.empty();
        return table.columns().stream()
                .filter(column -> column.name().equals(name.name()))
                .findAny();
    }

    /** Returns a value without a text if the token is no constant. */
    private static SqlParameter value(Token token, SqlRequest request) {
        if (token.kind() == Token.Kind.PARAMETER
                && token.text().equals("1")
                && request.getParametersCount() == 1
                && !request.getDescribeOnly()) return request.getParameters(0);
        if (token.kind() == Token.Kind.STRING)
            return SqlParameter.newBuilder().setText(token.text()).build();
        if (token.kind() == Token.Kind.NUMBER)
            return SqlParameter.newBuilder()
                    .setText(token.text())
                    .setType("int8")
                    .build();
        return SqlParameter.getDefaultInstance();
    }

    /** Whether the value's text is the key of the records whose column equals the value. */
    private static boolean isKey(SqlParameter value, String columnType) {
        if (columnType.equals("BIGINT"))
            return Set.of("", "int2", "int4", "int8").contains(value.getType())
                    && INTEGER.matcher(value.getText()).matches();
        return columnType.equals("VARCHAR")
                && Set.of("", "text", "varchar").contains(value.getType())
                && value.hasText()
                && !value.getText().startsWith("\\x");
    }
}
