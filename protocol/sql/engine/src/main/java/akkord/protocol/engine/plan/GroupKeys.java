package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The keys of a GROUP BY. Equal keys can have different texts, as 1 and 1.0 have, and a group shows the text of one of its rows. */
record GroupKeys(JsonNode select, List<JsonNode> keys) {
    private static final Pattern AGGREGATES = Pattern.compile(
            "count.*|sum|avg|mean|median|min|max|.*_agg|list|listagg|(bool|bit)_(and|x?or)|every|mode|.*ile(_disc|_cont)?|stddev.*|(co)?var.*"
                    + "|corr|regr_.*|first|last|any_value|arg_?m.*|m.._by|approx_.*|histogram|product|.*group.*");

    /** Resolves positions and aliases. A column of FROM hides an alias. */
    static GroupKeys of(JsonNode select, List<Column> from) {
        List<JsonNode> keys = new ArrayList<>();
        for (JsonNode key : select.path("group_expressions")) {
            JsonNode meant = Trees.is(key, "CONSTANT")
                    ? select.path("select_list").path(key.at("/value/value").asInt() - 1)
                    : key;
            for (JsonNode item : select.path("select_list"))
                if (isAlias(key, item) && ColumnNames.find(key, List.of(from)).isEmpty()) meant = item;
            keys.add(meant);
        }
        return new GroupKeys(select, keys);
    }

    private static boolean isAlias(JsonNode name, JsonNode item) {
        return Trees.columnPath(name).equals(List.of(item.path("alias").asText()));
    }

    /** Returns the expressions that are computed after the grouping. */
    List<JsonNode> results() {
        List<JsonNode> results =
                new ArrayList<>(List.of(select.path("select_list"), select.path("having"), select.path("qualify")));
        for (JsonNode key : JsonbClauses.sortKeys(select))
            if (!Iterables.any(select.path("select_list"), item -> isAlias(key, item))) results.add(key);
        return results;
    }

    /** Returns the repetitions of the keys outside aggregates, subqueries and other keys. */
    List<ObjectNode> uses() {
        List<ObjectNode> uses = new ArrayList<>();
        if (!keys.isEmpty()) results().forEach(result -> collect(result, uses));
        return uses;
    }

    private void collect(JsonNode node, List<ObjectNode> uses) {

        if (node.has("class") && keys.stream().anyMatch(key -> Trees.isSame(key, node))) uses.add((ObjectNode) node);
        else if (!isAggregate(node) && !Trees.isQuery(node) && !isGrouping(node))
            node.forEach(child -> collect(child, uses));
    }

    static boolean isAggregate(JsonNode node) {
        return Trees.is(node, "FUNCTION")
                && !Trees.functionName(node).startsWith("pg_")
                && AGGREGATES.matcher(Trees.functionName(node)).matches();
    }

    static boolean isGrouping(JsonNode node) {
        return Trees.type(node).equals("GROUPING_FUNCTION");
    }

    /** Returns the text of a group's key, which is NULL in a total of ROLLUP. A live query takes the least text, which does not depend on its batches. */
    static ObjectNode textOf(DuckSession duck, JsonNode key, JsonNode textOfRow, boolean isLive) {
        return duck.call("pg_unless_null", key, duck.call(isLive ? "min" : "first", textOfRow));
    }
}
