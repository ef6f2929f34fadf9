package akkord.protocol.engine.live;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.TableReference;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Admits only queries whose result is the same whether they see all records at once, or batch by batch and window by window. So
 * each row of the result must come from one record or from one window.
 */
final class LiveRules {

    private final TableReference stream;
    private final Selects selects;

    /** The columns of the window's call that tell windows apart. Sessions with one start may end at different times. */
    private final Set<String> windowColumns;

    private LiveRules(TableReference stream, Selects selects) {
        this.selects = selects;
        this.stream = stream;

        if (!stream.isWindow()) windowColumns = Set.of();
        else if (Trees.functionName(stream.node().path("function")).equals("session"))
            windowColumns = Set.of("window_end");
        else windowColumns = Set.of("window_start", "window_end");
    }

    /** For a query whose result is a stream of rows. */
    static void check(JsonNode query, List<TableReference> streams, Selects selects) {
        for (TableReference stream : streams) new LiveRules(stream, selects).checkQuery(query);
        checkSources(query, streams);
    }

    /** For the SELECT that keeps running totals. */
    static void checkTotals(JsonNode select, List<TableReference> streams, Selects selects) {
        for (TableReference stream : streams) new LiveRules(stream, selects).checkFrom(select.path("from_table"));
        checkSources(select.path("from_table"), streams);
    }

    /** A table changes only when records arrive, so a condition on the clock would leave rows in it that no longer pass. */
    static void checkClock(JsonNode query) {
        if (Trees.any(query, node -> Stream.of("where_clause", "having", "qualify", "condition", "filter")
                .anyMatch(clause ->
                        node.path(clause) instanceof ObjectNode condition && TreeDialect.usesClock(condition))))
            throw refusal(
                    "that keeps a table cannot have the clock in a condition, since the table does not change as time passes",
                    "For a moving period use hop(...). For a fixed one, write its time.");
    }

    /** Streams may meet only in a UNION ALL, all of whose parts have one, and no rows of several windows' streams are combined. */
    @SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
    private static void checkSources(JsonNode query, List<TableReference> streams) {
        Predicate<JsonNode> hasAny =
                tree -> Trees.any(tree, node -> streams.stream().anyMatch(stream -> stream.node() == node));
        if (streams.isEmpty()
                || streams.stream().anyMatch(stream -> stream.isLatest() || Catalog.has(stream.schema(), stream.name()))
                || Trees.any(
                        query,
                        node -> Trees.type(node).equals("JOIN")
                                && hasAny.test(node.path("left"))
                                && hasAny.test(node.path("right"))))
            throw refusal(
                    "follows one topic, or several in a UNION ALL",
                    "Join other topics by their latest values: JOIN latest.NAME.");
        for (JsonNode union : Trees.all(query, node -> node.has("setop_type") && hasAny.test(node)))
            if (!Trees.branches(union).stream().allMatch(hasAny))
                throw refusal("needs a topic in each part of its UNION ALL", "");
    }

    private void checkQuery(JsonNode select) {
        if (select.has("setop_type")) {
            if (!select.path("setop_type").asText().equals("UNION")
                    || !select.path("setop_all").asBoolean()
                    || !select.path("modifiers").isEmpty())
                throw refusal("combines queries only by UNION ALL, without ORDER BY or LIMIT", "");
            Trees.branches(select).stream().filter(this::hasStream).forEach(this::checkQuery);
            return;
        }
        if (!select.has("select_list") || !hasStream(select.path("from_table")))
            throw refusal(
                    "must have its topic in FROM",
                    "It may be in a subquery there, but not in a recursive WITH or an expression.");
        if (select.hasNonNull("sample")
                || !stream.node().path("column_name_alias").isEmpty())
            throw refusal("cannot sample its topic or rename the columns in FROM", "");
        if (selects.isAggregated(select)) checkGroups(select);
        for (JsonNode modifier : select.path("modifiers")) {
            if (Trees.type(modifier).startsWith("LIMIT"))
                throw refusal(
                        "cannot have a LIMIT",
                        "For the first rows of each window, use row_number() OVER (PARTITION BY window_end ...).");
            JsonNode targets = modifier.path("distinct_on_targets");
            if (Trees.type(modifier).equals("DISTINCT_MODIFIER"))
                requireWindow(
                        select,
                        targets.isEmpty() ? select.path("select_list") : targets,
                        targets.isEmpty() ? "DISTINCT" : "DISTINCT ON");
        }
        for (JsonNode call : Aggregates.own(select, node -> Trees.is(node, "WINDOW")))
            requireWindow(select, call.path("partitions"), "PARTITION BY");
        checkFrom(select.path("from_table"));
    }

    private void checkGroups(JsonNode select) {
        if (select.path("group_sets").isEmpty())
            requireWindow(select, Selects.groupsByAll(select) ? select.path("select_list") : List.of(), "GROUP BY");
        for (JsonNode set : select.path("group_sets")) {
            List<JsonNode> keys = new java.util.ArrayList<>();
            set.forEach(index -> keys.add(select.path("group_expressions").path(index.asInt())));
            requireWindow(select, keys, "GROUP BY");
        }
    }

    private void requireWindow(JsonNode select, Iterable<JsonNode> keys, String clause) {
        if (Trees.any(select.path("from_table"), node -> node.has("setop_type") && hasStream(node))
                && stream.isWindow())
            throw refusal("cannot combine the windows of a UNION ALL", "Aggregate in each of its parts.");
        WindowColumns known = new WindowColumns(stream, windowColumns, selects);
        for (JsonNode key : keys) if (known.isWindow(select, resolved(select, key, clause))) return;
        for (JsonNode key : keys)
            if (windowColumns.contains(Trees.columnName(key)))
                throw refusal(
                        "needs the window's own window_end in its " + clause
                                + ", and not a computed column of that name",
                        "For longer periods use a longer window, as in tumble(orders, _timestamp, interval '1 day'), or a second live query that keeps totals of the first one's results.");
        throw refusal(
                "that combines records needs window_end in its " + clause,
                "For example: SELECT window_end, count(*) FROM tumble(orders, _timestamp, interval '1 minute') GROUP BY window_end. Without windows, CREATE LIVE QUERY keeps a table of totals.");
    }

    /** A key of GROUP BY or DISTINCT ON may be the position or the alias of a result column. In GROUP BY a column of FROM hides an alias. */
    private static JsonNode resolved(JsonNode select, JsonNode key, String clause) {
        if (!clause.equals("DISTINCT ON")
                && (!clause.equals("GROUP BY") || Trees.columnName(key).startsWith("window_"))) return key;
        Integer position = Trees.literal(key).map(Ints::tryParse).orElse(null);
        if (position != null) return select.path("select_list").path(position - 1);
        for (JsonNode item : select.path("select_list"))
            if (Trees.columnPath(key).size() == 1
                    && item.path("alias").asText().equalsIgnoreCase(Trees.columnName(key))) return item;
        return key;
    }

    @SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
    private void checkFrom(JsonNode from) {
        if (from.hasNonNull("sample")) throw refusal("cannot sample its topic", "");
        if (from == stream.node()) return;
        if (Trees.type(from).equals("SUBQUERY")) {
            checkQuery(from.path("subquery").path("node"));
            return;
        }
        boolean isLeft = hasStream(from.path("left"));
        Set<String> joins = isLeft ? Set.of("INNER", "LEFT", "SEMI", "ANTI") : Set.of("INNER", "RIGHT");
        if (!(isLeft || hasStream(from.path("right")))
                || !joins.contains(from.path("join_type").asText())
                || !Set.of("REGULAR", "CROSS", "NATURAL")
                        .contains(from.path("ref_type").asText()))
            throw refusal(
                    "joins its topic by JOIN or LEFT JOIN",
                    "Rows without a record of the topic would come again and again.");
        checkFrom(from.path(isLeft ? "left" : "right"));
    }

    @SuppressWarnings("ReferenceEquality") // equal references at other places are other tables
    private boolean hasStream(JsonNode tree) {
        return Trees.any(tree, node -> node == stream.node());
    }

    static SqlFailure refusal(String rule, String hint) {
        return new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "a live query " + rule).withHint(hint);
    }
}
