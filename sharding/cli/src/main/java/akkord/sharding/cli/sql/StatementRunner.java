package akkord.sharding.cli.sql;

import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlProgress;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.Tokens;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Runs statements one after the other. Rows go to standard output; progress, notices and errors to standard error. */
final class StatementRunner {

    private static final String CLEAR_LINE = "\r\033[K";

    private final AkkordClient client;
    private final PrintWriter out;
    private final PrintWriter err;

    /** All of a request but its statement. */
    private SqlRequest template;

    /** Whether a person watches standard error. */
    private final boolean showsProgress;

    private volatile @Nullable AnswerStream<SqlRequest, SqlResponse> running;
    private boolean hasProgressLine;

    StatementRunner(AkkordClient client, PrintWriter out, PrintWriter err, SqlRequest template, boolean showsProgress) {
        this.client = client;
        this.out = out;
        this.err = err;
        this.showsProgress = showsProgress;
        this.template = template;
    }

    /** Stops at the first statement that fails or is cancelled, and then returns false. */
    boolean runAll(String script, ResultFormat format) throws InterruptedException {
        for (Lexer.Statement statement : Lexer.statements(script)) {
            if (setLenient(statement.text())) continue;
            try (AnswerStream<SqlRequest, SqlResponse> responses = open(statement.text())) {
                if (!print(responses, statement.text(), format)) return false;
            } finally {
                clearProgress();
                out.flush();
                err.flush();
            }
        }
        return true;
    }

    /** Executes {@code SET lenient = on} or {@code off}, since the node keeps no session. Returns false for any other statement. */
    private boolean setLenient(String statement) {
        Tokens in = new Tokens(statement);
        if (!in.accept("set", "lenient") || !(in.accept("=") || in.accept("to"))) return false;
        String value = in.next().text();
        if (!value.matches("(?i)on|off|true|false") || !in.atEnd()) return false;
        template = template.toBuilder().setLenient(value.matches("(?i)on|true")).build();
        return true;
    }

    /** The first column of a query's rows; none if it fails. Prints nothing. */
    List<String> names(String query) throws InterruptedException {
        List<String> names = new ArrayList<>();
        try (AnswerStream<SqlRequest, SqlResponse> responses = open(query)) {
            for (SqlResponse response = responses.next(); response != null; response = responses.next())
                response.getRows()
                        .getRowsList()
                        .forEach(row -> names.add(row.getValues(0).getText()));
        }
        return names;
    }

    /** Any thread. */
    void cancel() {
        AnswerStream<SqlRequest, SqlResponse> responses = running;
        if (responses != null) responses.close();
    }

    private AnswerStream<SqlRequest, SqlResponse> open(String statement) {
        AnswerStream<SqlRequest, SqlResponse> responses =
                client.sql(template.toBuilder().setStatement(statement).build());
        running = responses;
        return responses;
    }

    private boolean print(AnswerStream<SqlRequest, SqlResponse> responses, String statement, ResultFormat format)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        SqlColumns columns = SqlColumns.getDefaultInstance();
        ResultFormat.Printer printer = null;
        for (SqlResponse response = responses.next(); response != null; response = responses.next()) {
            clearProgress();
            if (response.hasProgress()) show(response.getProgress());
            if (response.hasColumns()) {
                columns = response.getColumns();
                printer = null;
            }
            // The heading waits for the first rows, so that a statement that fails prints nothing.
            if (printer == null && columns.getColumnsCount() > 0 && (response.hasRows() || response.hasDone()))
                printer = format.printer(columns.getColumnsList(), out);
            if (printer != null) {
                for (SqlRow row : response.getRows().getRowsList()) printer.row(texts(row));
                if (columns.getLive() || !(response.hasRows() || response.hasProgress())) printer.flush();
            }
            // This flushes. An error means that the reader of a pipe has gone, or that the disk is full.
            if (out.checkError()) return true;
            if (response.hasNotice())
                err.println(
                        "akkord: " + ResultTable.printable(response.getNotice().getMessage()));
            if (response.hasError()) report(response.getError(), statement);
            if (response.hasDone()) summarize(response.getDone(), columns, System.nanoTime() - startNanos);
            err.flush();
            if (response.hasDone() || response.hasError()) return response.hasDone();
        }
        if (printer != null) printer.flush();
        if (!columns.getLive()) err.println("akkord: the statement was cancelled.");
        return false;
    }

    private void summarize(SqlDone done, SqlColumns columns, long nanos) {
        if (columns.getColumnsCount() == 0) out.println(done.getCommand());
        else if (showsProgress)
            err.printf(Locale.ROOT, "(%s, %.2f s)%n", Quantities.count(done.getRows(), "row"), nanos / 1e9);
    }

    private void report(SqlError error, String statement) {
        err.println("akkord: " + ResultTable.printable(error.getMessage()) + " (SQLSTATE " + error.getSqlstate() + ")");
        if (error.getPosition() > 0) {
            int at = statement.offsetByCodePoints(
                    0, Math.min(error.getPosition() - 1, statement.codePointCount(0, statement.length())));
            int lineStart = statement.lastIndexOf('\n', at - 1) + 1;
            err.println("  "
                    + statement
                            .substring(lineStart)
                            .lines()
                            .findFirst()
                            .orElse("")
                            .replace('\t', ' '));
            err.println("  " + " ".repeat(statement.codePointCount(lineStart, at)) + "^");
        }
        if (!error.getHint().isEmpty()) err.println(ResultTable.printable(error.getHint()));
    }

    private void show(SqlProgress progress) {
        if (!showsProgress) return;
        hasProgressLine = true;
        err.print((progress.getFindingColumns() ? "finding the columns: " : "")
                + Quantities.grouped(progress.getOffsetsDone()) + " of "
                + Quantities.count(progress.getOffsetsTotal(), "record"));
    }

    private void clearProgress() {
        if (hasProgressLine) err.print(CLEAR_LINE);
        hasProgressLine = false;
        err.flush();
    }

    private static List<@Nullable String> texts(SqlRow row) {
        List<@Nullable String> texts = new ArrayList<>();
        for (SqlValue value : row.getValuesList()) texts.add(value.hasText() ? value.getText() : null);
        return texts;
    }
}
