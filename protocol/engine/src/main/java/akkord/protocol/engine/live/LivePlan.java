package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.plan.ColumnNames;
import akkord.protocol.engine.plan.Planner;
import akkord.protocol.engine.plan.TableReference;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A live query, bound to its temporary tables.
 *
 * @param sql yields the result of the present batch, or of the windows that are due
 */
record LivePlan(
        TopicSnapshot topic,
        BatchTable batch,
        Optional<LiveWindows> windows,
        List<LatestTable> latest,
        String sql,
        List<DuckSession.Column> columns) {

    /** The query is first bound as it is written, so that its errors are about the user's own text. */
    static LivePlan of(DuckSession duck, SessionLink link, Planner planner, ObjectNode statement) {
        ObjectNode query = statement.deepCopy();
        Aggregates aggregates = new Aggregates(duck);
        List<TableReference> tables = TableReference.in(query);
        TableReference stream = LiveRules.check(query, tables, aggregates);

        Map<JsonNode, TopicTable> columns = new java.util.IdentityHashMap<>();
        for (TableReference each : tables)
            columns.put(each.node(), planner.topic(each.name()).table(ReadRange.ALL.withRecordsMax(0)));
        ColumnNames.resolve(duck, query, columns);
        Predicate<String> used = usedColumns(query);
        List<LatestTable> latest = new ArrayList<>();
        for (TableReference table : tables) {
            if (!table.isLatest()) continue;
            latest.add(new LatestTable(duck, link, planner.topic(table.name()), "__latest_" + latest.size(), used));
            table.replace(duck, latest.get(latest.size() - 1).select());
        }
        TopicSnapshot topic = planner.topic(stream.name());
        TopicTable table = topic.table(ReadRange.ALL.withRecordsMax(0));
        Optional<WindowCall> window = stream.isWindow() ? Optional.of(WindowCall.of(duck, stream)) : Optional.empty();
        BatchTable batch = new BatchTable(
                duck,
                topic,
                table,
                "__batch",
                column -> !column.equals("__tombstone")
                        && (used.test(column) || column.equals("_partition") || column.equals("_offset")),
                rows -> window.map(call -> call.timed(duck, rows, stream.alias()))
                        .orElse(rows));
        Optional<LiveWindows> windows =
                window.map(call -> new LiveWindows(duck, call, stream.alias(), batch.name(), Optional.empty()));
        stream.replace(duck, "SELECT * FROM " + (window.isPresent() ? LiveWindows.DUE : batch.name()));
        String sql = duck.print(query);
        LivePlan plain = new LivePlan(topic, batch, windows, latest, sql, duck.describe(sql));
        return (window.isEmpty() ? plain : plain.withPartials(duck, query, stream, aggregates)).inWindowOrder(query);
    }

    /** All, if the query has a star or joins by equal names. */
    private static Predicate<String> usedColumns(ObjectNode query) {
        if (Trees.any(
                query,
                node -> Trees.is(node, "STAR")
                        || Trees.is(node, "POSITIONAL_REFERENCE")
                        || node.path("ref_type").asText().equals("NATURAL"))) return column -> true;
        List<String> names = new ArrayList<>();
        for (ObjectNode node : Trees.all(query, any -> true)) {
            names.addAll(Trees.columnPath(node));
            Trees.texts(node.path("using_columns"), names);
        }
        Set<String> used = new HashSet<>();
        names.forEach(name -> used.add(name.toLowerCase(Locale.ROOT)));
        // A table's name as an expression is the whole row.
        for (TableReference table : TableReference.in(query))
            if (!table.isWindow()
                    && Trees.any(query, node -> Trees.columnName(node).equalsIgnoreCase(table.alias())))
                return column -> true;
        return column -> used.contains(column.toLowerCase(Locale.ROOT));
    }

    /** This plan, unless the query can be split and then has the same columns. */
    private LivePlan withPartials(DuckSession duck, ObjectNode query, TableReference stream, Aggregates aggregates) {
        WindowCall window = windows.orElseThrow().window();
        List<String> names = duck.describe("FROM " + batch.name()).stream()
                .map(DuckSession.Column::name)
                .toList();
        Optional<Partials> partials = Partials.rewrite(duck, stream, window, names, aggregates);
        if (partials.isEmpty()) return this;
        try {
            LiveWindows split = new LiveWindows(duck, window, stream.alias(), batch.name(), partials);
            String merging = duck.print(query);
            return duck.describe(merging).equals(columns)
                    ? new LivePlan(topic, batch, Optional.of(split), latest, merging, columns)
                    : keepingRows(duck, stream);
        } catch (DuckSession.Failed unfit) {
            // such as the average of intervals
            return keepingRows(duck, stream);
        }
    }

    private LivePlan keepingRows(DuckSession duck, TableReference stream) {
        LiveWindows rows =
                new LiveWindows(duck, windows.orElseThrow().window(), stream.alias(), batch.name(), Optional.empty());
        return new LivePlan(topic, batch, Optional.of(rows), latest, sql, columns);
    }

    /** Several windows may close at once. */
    private LivePlan inWindowOrder(ObjectNode query) {
        if (windows.isEmpty()
                || Trees.any(query.path("modifiers"), modifier -> Trees.type(modifier)
                        .equals("ORDER_MODIFIER"))) return this;
        for (int i = 0; i < columns.size(); i++)
            if (columns.get(i).name().startsWith("window_"))
                return new LivePlan(
                        topic, batch, windows, latest, "SELECT * FROM (" + sql + ") ORDER BY " + (i + 1), columns);
        return this;
    }
}
