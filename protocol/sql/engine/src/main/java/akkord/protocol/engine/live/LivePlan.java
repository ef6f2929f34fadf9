package akkord.protocol.engine.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.plan.Planner;
import akkord.protocol.engine.plan.TableReference;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A live query, bound to its temporary tables. Its result is a stream of rows, or a table if it has a {@link #tableKey}. */
final class LivePlan {
    /** A topic whose records the query takes one by one. @param probe fails for the present batch if a record would fail its window */
    record Source(
            TopicSnapshot topic,
            BatchTable batch,
            RecordFilter filter,
            Optional<LiveWindows> windows,
            Optional<String> probe) {}

    private static final Set<String> ALWAYS_READ = Set.of("_partition", "_offset");

    final List<Source> sources = new ArrayList<>();
    final List<LatestTable> latest = new ArrayList<>();
    final List<DuckSession.Column> columns;
    final Optional<Totals> totals;
    /** The indexes of the result's columns that tell its rows apart. */
    final Optional<List<Integer>> tableKey;

    final ResultTable result;
    /** Whether the result has the column {@link Selects#ORIGIN} after the others. */
    final boolean hasOrigin;
    /** Whether a tombstone is a row, as it is at rest, and not a delete. */
    final boolean readsTombstones;
    /** Whether such a row gets a notice, because the query does not test for it. */
    final boolean reportsTombstones;
    /** Whether the key of the written records is that of their source's. */
    final boolean keepsKeys;

    final boolean hasOwnOrder;

    private final DuckSession duck;
    private final Selects selects;
    private final ObjectNode query;

    /** The query is first bound as it is written, so that its errors are about the user's own text. @param target empty for SUBSCRIBE */
    LivePlan(
            DuckSession duck,
            SessionLink link,
            Planner planner,
            FatalWork fatal,
            ObjectNode statement,
            Optional<LiveTarget> target) {
        this.duck = duck;
        selects = new Selects(duck, new Aggregates(duck));
        query = statement.deepCopy();
        TableReference.inlineCtes(duck, query);
        List<TableReference> tables = tables(planner, target.isPresent());
        List<TableReference> streams = tables.stream()
                .filter(table -> !table.isLatest() || table.isWindow())
                .toList();
        Optional<ObjectNode> totalling = target.flatMap(named -> totalling(streams));
        boolean isTable = totalling.isPresent() || (target.isPresent() && streams.isEmpty() && !tables.isEmpty());
        if (totalling.isPresent()) LiveRules.checkTotals(totalling.get(), streams, selects);
        else if (!isTable) LiveRules.check(query, streams, selects);
        Map<JsonNode, TopicTable> fields = new java.util.IdentityHashMap<>();
        for (TableReference table : tables)
            fields.put(table.node(), planner.topic(table.name()).liveTable());
        planner.resolveColumns(query, fields);
        Predicate<String> used = usedColumns(query);
        String keyColumn = target.map(LiveTarget::getKeyColumn).orElse("");
        keepsKeys = keyColumn.isEmpty() || isSourceKey(keyColumn);
        hasOwnOrder = Trees.any(
                query.path("modifiers"), modifier -> Trees.type(modifier).equals("ORDER_MODIFIER"));
        readsTombstones = (target.isEmpty() && streams.stream().noneMatch(TableReference::isWindow))
                || Trees.any(
                        query,
                        node -> Trees.type(node).equals("OPERATOR_IS_NULL")
                                && Trees.columnName(node.at("/children/0")).equals("_value"));
        reportsTombstones = readsTombstones && !streams.stream().allMatch(TableReference::testsForTombstones);

        List<TableReference> joined =
                tables.stream().filter(table -> !streams.contains(table)).toList();
        for (TableReference table : joined)
            latest.add(new LatestTable(
                    duck,
                    link,
                    planner.topic(table.name()),
                    "__latest_" + latest.size(),
                    used,
                    !(streams.isEmpty() && latest.isEmpty())));
        for (int i = 0; i < joined.size(); i++)
            joined.get(i).replace(duck, latest.get(i).select());
        for (TableReference stream : streams) sources.add(source(stream, planner, used, target.isPresent()));
        planner.typeLiterals(query);
        columns = planner.describe(duck.print(query));
        for (int i = 0; i < joined.size(); i++)
            latest.get(i).checkWith(probe(joined.get(i), latest.get(i), streams.isEmpty()));
        for (int i = 0; i < streams.size(); i++)
            if (streams.get(i).isWindow()) sources.set(i, withPartialsOrProbe(streams.get(i), sources.get(i)));

        tableKey = isTable ? Optional.of(tableKey(keyColumn)) : Optional.empty();
        List<ObjectNode> grouping = new ArrayList<>();
        if (totalling.isEmpty())
            for (TableReference table : streams.isEmpty() ? joined.subList(0, 1) : streams)
                selects.combining(query, table).ifPresent(grouping::add);
        totalling.ifPresent(grouping::add);
        totals = totalling.map(select -> {
            String rows = selects.rowsOf(select);
            boolean areGroupsApart =
                    keyColumn.isEmpty() && select.equals(query) && selects.hasIndependentGroups(select);
            return new Totals(duck, Partials.ofGroups(selects, select, Totals.DUE), rows, areGroupsApart);
        });
        if (totals.isPresent()) sources.forEach(source -> source.batch().measureNumbers(used));
        hasOrigin = target.isPresent() && !isTable && selects.addOrigin(query, streams);
        result = new ResultTable(selects, planner, fatal, query, grouping);
    }

    /** A topic that is a table stands for its latest values, except where SUBSCRIBE follows its changes. */
    private List<TableReference> tables(Planner planner, boolean isNamed) {
        List<TableReference> named = TableReference.in(query);
        List<TableReference> tables = new ArrayList<>();
        for (TableReference table : named)
            tables.add(
                    table.isWindow()
                                    || Catalog.has(table.schema(), table.name())
                                    || planner.topic(table.name()).keyColumn().isEmpty()
                            ? table
                            : table.asLatest());
        if (!isNamed && !tables.isEmpty() && tables.stream().allMatch(TableReference::isLatest))
            tables.set(0, named.get(0));
        return tables;
    }

    /** The SELECT that aggregates all streams without windows. */
    private Optional<ObjectNode> totalling(List<TableReference> streams) {
        if (streams.isEmpty() || streams.stream().anyMatch(TableReference::isWindow)) return Optional.empty();
        Optional<ObjectNode> first = selects.aggregating(query, streams.get(0));
        return first.filter(select -> streams.stream()
                .allMatch(stream -> selects.aggregating(query, stream).equals(first)));
    }

    private boolean isSourceKey(String column) {
        return column.equals("_key")
                || Trees.any(
                        query.path("select_list"),
                        item -> item.path("alias").asText().equalsIgnoreCase(column)
                                && Trees.columnName(item).equals("_key"));
    }

    /** @param isNamed whether the query has a place for the records with an invalid time, and need not fail */
    private Source source(TableReference stream, Planner planner, Predicate<String> used, boolean isNamed) {
        TopicSnapshot topic = planner.topic(stream.name());
        Optional<WindowCall> window = stream.isWindow() ? Optional.of(WindowCall.of(duck, stream)) : Optional.empty();
        BatchTable batch = new BatchTable(
                duck,
                topic,
                topic.table(),
                "__batch_" + sources.size(),
                column -> !column.equals("__tombstone") && (used.test(column) || ALWAYS_READ.contains(column)),
                rows -> window.map(call -> planner.timed(call, stream, rows, !isNamed))
                        .orElse(rows));
        Optional<LiveWindows> windows =
                window.map(call -> new LiveWindows(duck, call, stream.alias(), batch.name(), Optional.empty()));
        // The records that WHERE leaves out still shape the sessions.
        RecordFilter filter = window.filter(WindowCall::isSession).isPresent()
                ? RecordFilter.none(duck)
                : RecordFilter.of(duck, stream);
        stream.replace(duck, "SELECT * FROM " + windows.map(LiveWindows::due).orElse(batch.name()));
        return new Source(topic, batch, filter, windows, Optional.empty());
    }

    /** Partial results, if the query can be split and then has the same columns. Otherwise the windows keep their rows. */
    private Source withPartialsOrProbe(TableReference stream, Source source) {
        LiveWindows rows = source.windows().orElseThrow();
        String batch = source.batch().name();
        ObjectNode select = stream.select();
        ObjectNode original = Trees.object();
        for (var clause : select.properties())
            if (!clause.getKey().equals("from_table"))
                original.set(clause.getKey(), clause.getValue().deepCopy());
        Optional<Partials> partials = Partials.rewrite(
                duck,
                stream,
                rows.window(),
                duck.describe("FROM " + batch).stream()
                        .map(DuckSession.Column::name)
                        .toList(),
                selects.aggregates());
        if (partials.isPresent()) {
            Optional<LiveWindows> split = split(stream, rows.window(), batch, partials);
            if (split.isPresent())
                return new Source(source.topic(), source.batch(), source.filter(), split, Optional.empty());
            select.setAll(original);
            rows = new LiveWindows(duck, rows.window(), stream.alias(), batch, Optional.empty());
        }
        String time = WindowCall.TIME;
        stream.replace(
                duck,
                "SELECT * EXCLUDE (" + time + "), make_timestamptz(" + time + ") AS window_start, make_timestamptz("
                        + time + " + " + rows.window().size() + ") AS window_end FROM " + batch + " WHERE " + time
                        + " IS NOT NULL");
        Optional<String> probe = selects.probe(query, stream);
        stream.replace(duck, "SELECT * FROM " + rows.due());
        if (!rows.window().keys().isEmpty())
            probe = Optional.of("SELECT hash(" + String.join(", ", rows.window().keys()) + ") FROM " + batch + " AS "
                    + Lexer.quoteName(stream.alias())
                    + probe.map(sql -> " UNION ALL SELECT hash(p) FROM (" + sql + ") p")
                            .orElse(""));
        return new Source(source.topic(), source.batch(), source.filter(), Optional.of(rows), probe);
    }

    private Optional<LiveWindows> split(
            TableReference stream, WindowCall window, String batch, Optional<Partials> partials) {
        try {
            LiveWindows split = new LiveWindows(duck, window, stream.alias(), batch, partials);
            List<DuckSession.Column> expected = columns.stream()
                    .map(column -> new DuckSession.Column(column.name(), column.type()))
                    .toList();
            return duck.describe(duck.print(query)).equals(expected) ? Optional.of(split) : Optional.empty();
        } catch (DuckSession.Failed unfit) {
            // such as the average of intervals
            return Optional.empty();
        }
    }

    /** Of a joined table only its own sides of the join's comparisons are checked, which would otherwise fail every record of the stream. */
    private Optional<String> probe(TableReference table, LatestTable rows, boolean isSource) {
        if (isSource) {
            table.replace(duck, rows.selectBatch());
            Optional<String> probe = selects.probe(query, table);
            table.replace(duck, rows.select());
            return probe;
        }
        List<JsonNode> sides = new ArrayList<>();
        for (JsonNode join : Trees.all(table.select().path("from_table"), node -> node.has("condition")))
            for (JsonNode condition : Trees.conjuncts(join.path("condition")))
                sides.addAll(List.of(condition.path("left"), condition.path("right")));
        sides.removeIf(side -> !side.isObject()
                || Trees.is(side, "COLUMN_REF")
                || Trees.any(
                        side,
                        part -> Trees.is(part, "COLUMN_REF")
                                && !Trees.columnPath(part).get(0).equalsIgnoreCase(table.alias())));
        return sides.isEmpty()
                ? Optional.empty()
                : selects.ifValid("SELECT " + selects.list(sides) + " FROM (" + rows.selectBatch() + ") AS "
                        + Lexer.quoteName(table.alias()));
    }

    /** The named column; or those of the outermost GROUP BY; or, without one, {@code _key}. */
    private List<Integer> tableKey(String keyColumn) {
        JsonNode select = query;
        while (select.has("select_list") && !selects.isAggregated(select))
            select = select.at("/from_table/subquery/node");
        if (keyColumn.isEmpty() && select.path("group_sets").size() > 1)
            throw LiveRules.refusal(
                    "with ROLLUP, CUBE or GROUPING SETS needs a key that tells a total from the group of NULL",
                    "For ROLLUP (a, b), select json_build_array(grouping(a, b), a, b)::text AS id, and write WITH (key = 'id').");
        List<String> names = new ArrayList<>();
        if (!keyColumn.isEmpty() || !select.has("select_list")) names.add(keyColumn.isEmpty() ? "_key" : keyColumn);
        else
            for (JsonNode key : selects.groupKeys(select)) {
                String name = "";
                for (JsonNode item : select.path("select_list"))
                    if (Trees.isSame(key, item))
                        name = item.path("alias").asText().isEmpty()
                                ? Trees.columnName(item)
                                : item.path("alias").asText();
                names.add(name);
            }
        List<Integer> key = names.stream().map(this::indexOf).toList();
        if (key.contains(-1))
            throw LiveRules.refusal(
                    "that keeps a table needs its key in the result",
                    "Select all columns of the GROUP BY, or _key, or name a column that is unique: WITH (key = 'id').");
        return key;
    }

    /** -1 if the result has no such column. */
    int indexOf(String column) {
        for (int i = 0; i < columns.size(); i++) if (columns.get(i).name().equals(column)) return i;
        for (int i = 0; i < columns.size(); i++) if (columns.get(i).name().equalsIgnoreCase(column)) return i;
        return -1;
    }

    /** Another query can go on from this one's checkpoint if this is equal. */
    String shape() {
        StringBuilder shape = new StringBuilder(totals.map(Totals::shape).orElse(""));
        for (Source source : sources)
            shape.append(source.topic().name())
                    .append(source.windows()
                            .map(windows -> windows.window().toString())
                            .orElse(""));
        // The counter is another one in each run.
        return Hashing.sha256()
                .hashString(
                        shape.toString()
                                .replace(", " + duck.roundingCounter() + ")", ")")
                                .replace(", " + duck.roundingRefusal() + ")", ")")
                                .replace(", " + duck.inexactCounter() + ")", ")"),
                        UTF_8)
                .toString();
    }

    List<TopicColumns> topicColumns() {
        return topics().map(TopicSnapshot::columns).toList();
    }

    Stream<TopicSnapshot> topics() {
        return Stream.concat(
                        sources.stream().map(Source::topic), latest.stream().map(LatestTable::topic))
                .distinct();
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
}
