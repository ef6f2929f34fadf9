package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Rewrites the name of a table as a value. In DuckDB that row is never NULL, not even where an outer join has found no partner. */
final class WholeRows {
    private final DuckSession duck;
    private final Consumer<String> notices;
    private final Set<Column> optional = Sets.newIdentityHashSet();
    private final Set<JsonNode> rows = Sets.newIdentityHashSet();

    WholeRows(DuckSession duck, Consumer<String> notices) {
        this.notices = notices;
        this.duck = duck;
    }

    void addJoin(JsonNode join, List<Column> left, List<Column> right) {
        String kind = join.path("join_type").asText();
        if (kind.matches("RIGHT|FULL|OUTER")) optional.addAll(left);
        if (kind.matches("LEFT|FULL|OUTER")) optional.addAll(right);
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

    void rewriteRow(ObjectNode row, List<Column> fields) {
        rows.add(row);
        if (!optional.containsAll(fields)) return;
        TreeDialect.wrap(duck, row, "pg_row_or_null");
        // The offset of a record is never NULL.
        if (fields.stream().noneMatch(field -> field.column().equals("_offset")))
            notices.accept(
                    "in an outer join, a row whose fields are all NULL is taken for a missing row; name its columns");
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
