package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.TableReference;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds and rewrites the SELECTs of a live query that combine records. */
@SuppressWarnings("ReferenceEquality") // equal trees at other places are other queries
record Selects(DuckSession duck, Aggregates aggregates) {
    /** The hidden last column of a result: the position of a row's record, or the end of its window. */
    static final String ORIGIN = "__row";

    /** The SELECTs that have the table in their FROM at any depth, from the inside outwards. */
    static List<ObjectNode> above(JsonNode query, TableReference table) {
        return Trees.all(
                query,
                select -> select.has("select_list")
                        && Trees.any(select.path("from_table"), node -> node == table.node()));
    }

    boolean isAggregated(JsonNode select) {
        return !select.path("group_sets").isEmpty()
                || select.hasNonNull("having")
                || groupsByAll(select)
                || !aggregates.in(select).isEmpty();
    }

    /** Whether each row of the SELECT depends on its own group only. */
    boolean hasIndependentGroups(JsonNode select) {
        return !groupKeys(select).isEmpty()
                && !Trees.any(select.path("modifiers"), modifier -> Trees.type(modifier)
                        .matches("(LIMIT|DISTINCT).*"))
                && Aggregates.own(select, node -> Trees.is(node, "WINDOW") || Trees.is(node, "SUBQUERY"))
                        .isEmpty();
    }

    static boolean groupsByAll(JsonNode select) {
        return select.path("aggregate_handling").asText().equals("FORCE_AGGREGATES");
    }

    /** The innermost SELECT that aggregates the table's rows. */
    Optional<ObjectNode> aggregating(JsonNode query, TableReference table) {
        return above(query, table).stream().filter(this::isAggregated).findFirst();
    }

    /** The expressions of GROUP BY, with those of the result's columns in place of positions and aliases. A column of FROM hides an alias. */
    List<ObjectNode> groupKeys(JsonNode select) {
        List<ObjectNode> keys = new ArrayList<>();
        for (JsonNode item : select.path("select_list"))
            if (groupsByAll(select)
                    && aggregates.in(Trees.object().set("item", item)).isEmpty()) keys.add(item.deepCopy());
        for (JsonNode key : select.path("group_expressions")) {
            Integer position = Trees.literal(key).map(Ints::tryParse).orElse(null);
            JsonNode meant = position == null ? key : select.path("select_list").path(position - 1);
            for (JsonNode item : select.path("select_list"))
                if (Trees.columnPath(key).size() == 1
                        && item.path("alias").asText().equalsIgnoreCase(Trees.columnName(key))
                        && !Trees.any(item, part -> Trees.isSame(part, key))
                        && ifValid("SELECT " + duck.printExpression(key) + rowsOf(select))
                                .isEmpty()) meant = item;
            keys.add(meant.deepCopy());
        }
        return keys;
    }

    /** The expressions by which all window functions of the SELECT are partitioned. */
    static List<ObjectNode> partitionKeys(JsonNode select) {
        List<ObjectNode> calls = Aggregates.own(select, node -> Trees.is(node, "WINDOW"));
        List<ObjectNode> keys = new ArrayList<>();
        if (!calls.isEmpty()) calls.get(0).path("partitions").forEach(key -> keys.add(key.deepCopy()));
        for (JsonNode call : calls)
            keys.removeIf(key -> Streams.stream(call.path("partitions")).noneMatch(other -> Trees.isSame(key, other)));
        return keys;
    }

    /** The innermost SELECT that combines the table's rows in groups, or else in the partitions of its window functions. */
    Optional<ObjectNode> combining(JsonNode query, TableReference table) {
        return aggregating(query, table).or(() -> above(query, table).stream()
                .filter(select -> !partitionKeys(select).isEmpty())
                .findFirst());
    }

    /** The text of the SELECT's FROM and WHERE. */
    String rowsOf(JsonNode select) {
        ObjectNode rows = duck.parse("SELECT 1");
        rows.set("from_table", select.get("from_table"));
        rows.set("where_clause", select.get("where_clause"));
        return duck.print(rows).substring("SELECT 1".length());
    }

    /** A query that evaluates what the SELECTs above the table compute from its single records. Empty if that cannot be separated. */
    Optional<String> probe(JsonNode query, TableReference table) {
        Optional<ObjectNode> aggregating = aggregating(query, table);
        if (aggregating.isPresent()) return probe(aggregating.get());
        List<String> probes = new ArrayList<>();
        for (ObjectNode select : above(query, table)) {
            probe(select).ifPresent(sql -> probes.add("SELECT hash(__values) FROM (" + sql + ") __values"));
            // Further out, a row depends on the other records.
            if (!select.path("modifiers").isEmpty() || Trees.any(select, node -> Trees.is(node, "WINDOW"))) break;
        }
        return probes.isEmpty() ? Optional.empty() : ifValid(String.join(" UNION ALL ", probes));
    }

    private Optional<String> probe(ObjectNode select) {
        List<JsonNode> parts = new ArrayList<>(groupKeys(select));
        for (JsonNode call : aggregates.in(select)) {
            call.path("children").forEach(parts::add);
            if (call.hasNonNull("filter")) parts.add(call.path("filter"));
        }
        if (!isAggregated(select)) select.path("select_list").forEach(parts::add);
        parts.removeIf(part -> Trees.any(part, node -> Trees.is(node, "WINDOW") || Trees.is(node, "STAR")));
        return ifValid("SELECT " + list(parts) + rowsOf(select));
    }

    Optional<String> ifValid(String sql) {
        try {
            duck.describe(sql);
            return Optional.of(sql);
        } catch (DuckSession.Failed unbound) {
            return Optional.empty();
        }
    }

    /** The expressions after a constant, so that the list is never empty. */
    String list(List<? extends JsonNode> expressions) {
        StringBuilder list = new StringBuilder("0");
        for (JsonNode expression : expressions) list.append(", ").append(duck.printExpression(expression));
        return list.toString();
    }

    /** Adds the column {@link #ORIGIN} to the query. False, with no change, if an expression takes a whole row, which would show it. */
    boolean addOrigin(ObjectNode query, List<TableReference> streams) {
        Set<JsonNode> done = Collections.newSetFromMap(new java.util.IdentityHashMap<>());
        for (JsonNode table : Trees.all(
                query,
                node -> Trees.isTable(node)
                        && streams.stream()
                                .anyMatch(stream ->
                                        stream.node() != node && Trees.any(node, part -> part == stream.node()))))
            if (Trees.any(query, node -> Trees.columnPath(node)
                    .equals(List.of(table.path("alias").asText())))) return false;
        for (TableReference stream : streams) {
            String alias = Lexer.quoteName(stream.alias());
            String origin = stream.isWindow()
                    ? "CAST(epoch_us(" + alias + ".window_end) AS HUGEINT)"
                    : "(CAST(" + alias + "._partition AS HUGEINT) << 64) + " + alias + "._offset";
            for (ObjectNode select : above(query, stream)) {
                if (done.add(select)) {
                    for (JsonNode item : select.path("select_list"))
                        if (origin.equals(ORIGIN)
                                && Trees.is(item, "STAR")
                                && hasStream(select, item.path("relation_name").asText(), stream))
                            ((ObjectNode) item)
                                    .withArrayProperty("exclude_list")
                                    .add(ORIGIN);
                    select.withArrayProperty("select_list")
                            .add(duck.parseExpression(isAggregated(select) ? "max(" + origin + ")" : origin)
                                    .put("alias", ORIGIN));
                }
                origin = ORIGIN;
            }
        }
        return true;
    }

    private static boolean hasStream(JsonNode select, String alias, TableReference stream) {
        return alias.isEmpty()
                || Trees.any(
                        select.path("from_table"),
                        table -> Trees.isTable(table)
                                && table.path("alias").asText().equalsIgnoreCase(alias)
                                && Trees.any(table, part -> part == stream.node()));
    }
}
