package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.TextRows;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An EXPLAIN statement, whose result has a line for each topic that is read and for each step of DuckDB's plan.
 *
 * @param analyzes whether the query is also run
 */
record Explain(String query, boolean analyzes) {

    private static final List<String> DETAILS =
            List.of("Join Type", "Conditions", "Expression", "Groups", "Aggregates", "Order By", "Top");
    private static final int DETAIL_CHARS_MAX = 200;

    /** Returns empty for any other statement. */
    static Optional<Explain> parse(String statement) {
        Tokens in = new Tokens(statement);
        if (!in.accept("explain")) return Optional.empty();
        boolean analyzes = in.accept("analyze") || in.accept("analyse");
        in.accept("verbose");
        if (!in.peek(1).isAny("select", "with", "values", "(") && in.accept("(")) {
            do {
                if (in.accept("format", "text")) continue;
                Token option = in.next();
                if (!option.isAny("analyze", "analyse", "verbose", "costs", "buffers", "timing", "summary", "settings"))
                    throw new SqlFailure(
                                    SqlState.FEATURE_NOT_SUPPORTED,
                                    "EXPLAIN gives its plan as text, with or without ANALYZE")
                            .at(in.position(option));
                boolean isOn = !in.peek(0).isAny("true", "on", "false", "off")
                        || in.next().isAny("true", "on");
                if (option.isAny("analyze", "analyse")) analyzes = isOn;
            } while (in.accept(","));
            in.expect(")");
        }
        return Optional.of(new Explain(in.rest().text(), analyzes));
    }

    /** Returns a plan whose rows describe the given one. */
    Plan of(DuckSession duck, Plan plan, boolean mayRun) {
        List<String> lines = new ArrayList<>(plan.reads());
        duck.query("EXPLAIN (FORMAT JSON) " + plan.sql(), row -> Trees.read(row.getString(2))
                .forEach(step -> describe(step, "", lines)));
        if (analyzes && mayRun) {
            AtomicLong rows = new AtomicLong();
            long started = System.nanoTime();
            duck.query(plan.sql(), row -> rows.incrementAndGet());
            lines.add("Rows: " + rows);
            lines.add("Execution Time: " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started) + " ms");
        }
        String sql = "SELECT c0 AS \"QUERY PLAN\" FROM "
                + duck.register(
                        new TextRows(1, lines.stream().<List<?>>map(List::of).toList()));
        return new Plan(sql, duck.describe(sql), plan.parameterTypes(), List.of());
    }

    /** Leaves out projections, most of which only convert a topic's columns. */
    private static void describe(JsonNode step, String indent, List<String> lines) {
        String name = step.path("name").asText().strip();
        boolean isShown = !name.equals("PROJECTION");
        StringJoiner details = new StringJoiner("; ", " (", ")").setEmptyValue("");
        for (String detail : DETAILS) {
            List<String> texts = new ArrayList<>();
            Trees.texts(step.path("extra_info").path(detail), texts);
            String text = String.join(", ", texts);
            if (!text.isEmpty())
                details.add(detail + ": " + com.google.common.base.Ascii.truncate(text, DETAIL_CHARS_MAX, "..."));
        }
        if (isShown) lines.add(indent + name + details);
        for (JsonNode input : step.path("children")) describe(input, isShown ? indent + "  " : indent, lines);
    }
}
