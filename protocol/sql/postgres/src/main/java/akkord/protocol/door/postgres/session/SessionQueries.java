package akkord.protocol.door.postgres.session;

import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlRows;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import com.google.common.primitives.Ints;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Answers the statements that return rows about the session. They need no engine. */
record SessionQueries(SessionSettings settings) {

    /** Describes the statement without running it. */
    static SqlColumns columns(Command.SessionQuery query) {
        SqlColumns.Builder columns = SqlColumns.newBuilder();
        for (String name : columnNames(query))
            columns.addColumns(SqlColumn.newBuilder().setName(name).setType("text"));
        if (query instanceof Command.SetConfig set)
            // All other parameters are text, which is the default.
            for (int number = 1; number <= Math.min(numberOf(set.isLocal()), Command.SetConfig.ARGUMENTS); number++)
                columns.addParameterTypes(number == numberOf(set.isLocal()) ? "bool" : "text");
        return columns.build();
    }

    private static List<String> columnNames(Command.SessionQuery query) {
        if (query instanceof Command.Show show)
            return show.name().equals(Command.ALL)
                    ? List.of("name", "setting")
                    : List.of(SessionSettings.canonical(show.name()));
        return List.of(query instanceof Command.SetConfig ? Command.SetConfig.FUNCTION : Command.UnlockAll.FUNCTION);
    }

    List<SqlResponse> run(Command.SessionQuery query, List<SqlParameter> parameters) {
        SqlRows.Builder rows = SqlRows.newBuilder();
        if (query instanceof Command.SetConfig set) rows.addRows(row(setConfig(set, parameters)));
        else if (!(query instanceof Command.Show show)) rows.addRows(row(""));
        else if (show.name().equals(Command.ALL))
            settings.all().forEach((name, value) -> rows.addRows(row(name, value)));
        else rows.addRows(row(settings.get(show.name())));
        return List.of(
                SqlResponse.newBuilder().setColumns(columns(query)).build(),
                SqlResponse.newBuilder().setRows(rows).build(),
                SqlResponse.newBuilder()
                        .setDone(SqlDone.newBuilder().setCommand(query instanceof Command.Show ? "SHOW" : "SELECT"))
                        .build());
    }

    /** Returns the parameter's new value. As in PostgreSQL, NULL as the value resets it. */
    private String setConfig(Command.SetConfig set, List<SqlParameter> parameters) {
        String name = valueOf(set.name(), parameters).orElse("");
        String value = valueOf(set.value(), parameters).orElseGet(() -> settings.initial(name));
        if (valueOf(set.isLocal(), parameters).orElse("f").matches("(?i)t|true|y|yes|on|1"))
            settings.setLocal(name, value);
        else settings.set(name, value);
        return settings.get(name);
    }

    /** Returns empty for NULL. */
    private static Optional<String> valueOf(Token argument, List<SqlParameter> parameters) {
        if (argument.kind() != Token.Kind.PARAMETER)
            return argument.is("null") ? Optional.empty() : Optional.of(argument.text());
        int number = numberOf(argument);
        if (number < 1 || number > parameters.size())
            throw new SqlFailure(SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + argument.text());
        return Optional.of(parameters.get(number - 1))
                .filter(SqlParameter::hasText)
                .map(SqlParameter::getText);
    }

    /** Returns 0 for a literal. */
    private static int numberOf(Token argument) {
        return argument.kind() == Token.Kind.PARAMETER
                ? Objects.requireNonNullElse(Ints.tryParse(argument.text()), 0)
                : 0;
    }

    private static SqlRow row(String... texts) {
        SqlRow.Builder row = SqlRow.newBuilder();
        for (String text : texts) row.addValues(SqlValue.newBuilder().setText(text));
        return row.build();
    }
}
