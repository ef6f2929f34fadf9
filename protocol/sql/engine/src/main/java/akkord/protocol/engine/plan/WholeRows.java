package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Rewrites the name of a table as a value. In DuckDB that row is never NULL, not even where an outer join has found no partner. */
final class WholeRows {
    private final DuckSession duck;
    /** For each column, the innermost side of an outer join that may lack its row. */
    private final Map<Column, JsonNode> optional = new IdentityHashMap<>();

    /** For each such side whose row is used, the name of a column that is NULL only if the row is missing. */
    private final Map<JsonNode, String> markers = new IdentityHashMap<>();

    private final Set<JsonNode> rows = Sets.newIdentityHashSet();

    WholeRows(DuckSession duck) {
        this.duck = duck;
    }

    void addJoin(JsonNode join, List<Column> left, List<Column> right) {
        String kind = join.path("join_type").asText();
        if (kind.matches("RIGHT|FULL|OUTER")) left.forEach(column -> optional.putIfAbsent(column, join.path("left")));
        if (kind.matches("LEFT|FULL|OUTER")) right.forEach(column -> optional.putIfAbsent(column, join.path("right")));
    }

    /** Returns the columns of the table that the node names, or none. */
    static List<Column> fields(JsonNode node, List<List<Column>> scopes) {
        if (Trees.columnPath(node).size() != 1) return List.of();
        String name = Trees.columnName(node);
        return scopes.stream()
                .map(scope -> scope.stream()
                        .filter(column -> column.table().equalsIgnoreCase(name))
                        .toList())
                .filter(fields -> !fields.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** Turns {@code (t).a} into {@code t.a}, whose type is followed. */
    void rewriteField(JsonNode node, List<List<Column>> scopes) {
        if (!Trees.type(node).equals("STRUCT_EXTRACT")) return;
        JsonNode row = node.at("/children/0");
        if (fields(row, scopes).isEmpty()
                || scopes.stream()
                        .anyMatch(scope -> ColumnNames.find(row, List.of(scope)).isPresent())) return;
        row.withArrayProperty("column_names").add(node.at("/children/1/value/value"));
        Trees.replace((ObjectNode) node, (ObjectNode) row);
    }

    void rewriteRow(ObjectNode row, List<Column> fields) {
        rows.add(row);
        JsonNode side = optional.get(fields.get(0));
        if (side == null) return;
        markers.putIfAbsent(side, "__present_" + markers.size());
        TreeDialect.wrap(duck, row, "pg_row_or_null", markers.getOrDefault(side, ""));
    }

    /** Joins the markers to the tables of a SELECT, and hides them from its stars. Its expressions must have been rewritten before. */
    void addMarkers(JsonNode select, JsonNode join) {
        if (!Trees.type(join).equals("JOIN")) return;
        for (String name : List.of("left", "right")) {
            JsonNode side = join.path(name);
            addMarkers(select, side);
            String marker = markers.get(side);
            if (marker == null) continue;
            ObjectNode marked = duck.parse("FROM t JOIN (SELECT true AS " + marker + ") " + marker + " ON true")
                    .withObjectProperty("from_table");
            marked.set("left", side);
            ((ObjectNode) join).set(name, marked);
            for (JsonNode item : select.path("select_list"))
                if (Trees.is(item, "STAR")
                        && item.path("relation_name").asText().isEmpty())
                    item.withArrayProperty("exclude_list").add(marker);
        }
    }

    /** IS NULL and IS NOT NULL test all fields of a row. */
    void rewriteTest(ObjectNode test) {
        JsonNode row = test.path("children").path(0);
        if (!rows.contains(row) || !Trees.type(test).matches("OPERATOR_IS(_NOT)?_NULL")) return;
        TreeDialect.wrap(
                duck, (ObjectNode) row, Trees.type(test).contains("NOT") ? "pg_row_is_not_null" : "pg_row_is_null");
        Trees.replace(test, (ObjectNode) row);
    }
}
