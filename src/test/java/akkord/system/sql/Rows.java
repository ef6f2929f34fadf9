package akkord.system.sql;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Results of JDBC as lines of text, with a bar between the values. */
final class Rows {

    private Rows() {}

    static List<String> of(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return of(statement.executeQuery(query));
        }
    }

    /** @param columns if none, all */
    static List<String> of(ResultSet rows, String... columns) throws SQLException {
        List<String> lines = new ArrayList<>();
        while (rows.next()) lines.add(line(rows, columns));
        return lines;
    }

    static String line(ResultSet row, String... columns) throws SQLException {
        StringJoiner line = new StringJoiner("|");
        for (String column : columns) line.add(row.getString(column));
        for (int i = 1; columns.length == 0 && i <= row.getMetaData().getColumnCount(); i++) line.add(row.getString(i));
        return line.toString();
    }

    static List<String> warnings(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeQuery(query);
            List<String> messages = new ArrayList<>();
            for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning())
                messages.add(warning.getMessage());
            return messages;
        }
    }

    static ServerErrorMessage error(Connection connection, String query) {
        PSQLException failure = catchThrowableOfType(PSQLException.class, () -> run(connection, query));
        if (failure == null) throw new AssertionError("this should have failed: " + query);
        if (failure.getServerErrorMessage() == null) throw new AssertionError(query, failure);
        return failure.getServerErrorMessage();
    }

    static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
